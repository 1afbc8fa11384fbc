import { callbackCommands, memberStateCallbackType, seatsChangedCallbackType, vendorSystemAccount } from '#live-engine/wire'
import type { SeededRandom } from '../../../apps/sandbox/src/seeded-random.js'
import { buildAccount, buildTitle } from './names.js'

export const giftCallbackType = 'Live.CallbackBeforeSendGift'

export interface GeneratedCallback {
  /** When the vendor sends the callback, in Unix milliseconds. */
  readonly time: number
  readonly roomId: string
  readonly body: { readonly CallbackCommand: string; readonly [field: string]: unknown }
}

export interface BroadcastPlan {
  readonly roomId: string
  readonly host: string
  /** The accounts that take the second seat, one after another. */
  readonly coHosts: readonly string[]
  /** Unix milliseconds. */
  readonly start: number
  readonly end: number
  readonly giftCount: number
  /** The number of accounts in the application that may send gifts. */
  readonly viewerCount: number
}

const giftCatalog = [
  { GiftId: 'rose', Coins: 1 },
  { GiftId: 'heart', Coins: 10 },
  { GiftId: 'cake', Coins: 99 },
  { GiftId: 'rocket', Coins: 500 },
]

/** How long the vendor leaves an abandoned room open. */
const idleTimeoutMs = 30 * 60_000

/** Returns the callbacks of one broadcast, from its creation to its destruction, in no particular order. */
export const generateBroadcast = (plan: BroadcastPlan, random: SeededRandom): GeneratedCallback[] => {
  const { roomId, host, coHosts, start, end } = plan
  const callbacks: GeneratedCallback[] = []
  const timeAt = (fraction: number): number => Math.round(start + fraction * (end - start))
  const add = (time: number, command: string, fields: object): void => {
    callbacks.push({ time, roomId, body: { CallbackCommand: command, ...fields, EventTime: time } })
  }
  const setSeat = (time: number, index: number, account?: string): void =>
    add(time, seatsChangedCallbackType, { RoomId: roomId, SeatList: [{ Index: index, Member_Account: account }] })

  const info = { RoomId: roomId, RoomName: buildTitle(random), RoomType: 'Live', Category: [1 + random.rank(8)], IsPublicVisible: true }
  add(start, callbackCommands.created, { Operator_Account: host, RoomInfo: { ...info, Owner_Account: host, MaxMemberCount: 5000 } })
  setSeat(start + 1000, 0, host)
  const byHost = { Operator_Account: host, RoomId: roomId }
  if (random.chance(0.3)) {
    add(timeAt(0.02), callbackCommands.adminsChanged, {
      ...byHost,
      opType: 'add',
      Admin_Account: [buildAccount('viewer', random.rank(20))],
    })
  }
  if (random.chance(0.4)) {
    add(timeAt(0.3), callbackCommands.updated, { Operator_Account: host, RoomInfo: { RoomId: roomId, RoomName: buildTitle(random) } })
  }
  if (random.chance(0.1)) {
    const member = { RoomId: roomId, MemberList: [{ Member_Account: host }] }
    add(timeAt(0.4), memberStateCallbackType, { ...member, EventType: 'Offline', EventCause: 'HeartbeatInterrupt' })
    add(timeAt(0.42), memberStateCallbackType, { ...member, EventType: 'Online', EventCause: 'HeartbeatRecover' })
  }

  const successor = random.chance(0.15) ? coHosts.at(-1) : undefined
  for (const [index, coHost] of coHosts.entries()) {
    const timeInSlot = (fraction: number): number => timeAt(0.1 + (0.6 * (index + fraction)) / coHosts.length)
    setSeat(timeInSlot(0), 1, coHost)
    add(timeInSlot(0.5), callbackCommands.metadataSet, { ...byHost, Metadata: [{ Key: 'score', Value: String(random.integer(0, 9999)) }] })
    if (successor === undefined || index < coHosts.length - 1) {
      setSeat(timeInSlot(0.9), 1)
    }
  }
  const handoverTime = timeAt(0.75)
  if (successor !== undefined) {
    add(handoverTime, callbackCommands.ownerChanged, { ...byHost, OriginalOwner_Account: host, CurrentOwner_Account: successor })
    setSeat(handoverTime + 5000, 0)
  }
  const lastOwner = successor ?? host

  const senders = new Set<string>()
  let coins = 0
  for (let count = 0; count < plan.giftCount; count += 1) {
    const time = random.integer(start + 2000, end)
    const sender = buildAccount('viewer', random.rank(plan.viewerCount))
    const gift = giftCatalog[random.rank(giftCatalog.length)]!
    const recipient = time < handoverTime ? host : lastOwner
    const GiftWater = { From_Account: sender, To_Account: [recipient], Time: Math.floor(time / 1000), Count: 1, ...gift }
    // A before-hook has no `EventTime`.
    callbacks.push({ time, roomId, body: { CallbackCommand: giftCallbackType, Operator_Account: sender, RoomId: roomId, GiftWater } })
    senders.add(sender)
    coins += gift.Coins
  }

  const viewers = (senders.size + 1) * random.integer(5, 60)
  const Statistic = {
    TotalViewers: viewers,
    TotalGiftsSent: plan.giftCount,
    TotalGiftCoins: coins,
    TotalUniqueGiftSenders: senders.size,
    TotalLikesReceived: viewers * random.integer(1, 12),
  }
  const totals = { RoomId: roomId, Statistic }
  const isAbandoned = random.chance(0.15)
  if (isAbandoned) {
    setSeat(end, successor === undefined ? 0 : 1)
    add(end + idleTimeoutMs, callbackCommands.destroyed, { ...totals, Operator_Account: vendorSystemAccount, EventType: 'DestroyBySystem' })
  } else {
    add(end, callbackCommands.destroyed, { ...totals, Operator_Account: lastOwner, EventType: 'DestroyByUser' })
  }
  return callbacks
}
