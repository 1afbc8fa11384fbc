import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { CallbackDelivery } from '../../../apps/sandbox/src/callback-sender.js'
import type { Sandbox } from '../../../apps/sandbox/src/index.js'

type Row = Readonly<Record<string, unknown>>

/** The fields that `get_room_info` returns for an active room. After reconciliation, the ledger must have all of them. */
const shown = [
  'roomName',
  'takeSeatMode',
  'isSeatEnabled',
  'maxSeatCount',
  'maxMemberCount',
  'isMessageDisabled',
  'coverUrl',
  'category',
  'activityStatus',
  'isPublicVisible',
  'notice',
]

/**
 * Lists the fields in which a reconciled room differs between the ledger and the vendor.
 *
 * Some values cannot be fetched from the vendor later, so they are compared only if their callback was delivered: the number of
 * lives, the creation and destruction times, the cause and totals of the destruction, and a destroyed room's final info and owner.
 * @param deliveries the deliveries of this room's callbacks
 */
export const findRoomDifferences = (ledger: Row, vendor: Row, deliveries: readonly CallbackDelivery[]): string[] => {
  const arrived = (...events: string[]): boolean => {
    const last = deliveries.findLast(({ command }) => events.some((event) => command === `Live.CallbackAfter${event}`))
    return last?.status === 'delivered'
  }
  const gone = vendor['status'] === 'destroyed'
  const [here, there] = [(ledger['info'] ?? {}) as Row, vendor['info'] as Row]
  const compared: (readonly [name: string, here: unknown, there: unknown])[] = [
    ['status', ledger['status'], vendor['status']],
    ['pendingOperations', ledger['pendingOperations'], []],
  ]
  const compare = (...names: string[]): void => names.forEach((name) => compared.push([name, ledger[name], vendor[name]]))
  const compareInfo = (names: readonly string[]): void => names.forEach((name) => compared.push([name, here[name], there[name]]))
  if (arrived('CreateRoom')) {
    compare('createdAt')
  }
  if (deliveries.every(({ command, status }) => command !== 'Live.CallbackAfterCreateRoom' || status === 'delivered')) {
    compare('life')
  }
  if (!gone) {
    compare('owner')
    compareInfo(shown)
  } else {
    if (arrived('ChangeOwner', 'CreateRoom')) {
      compare('owner')
    }
    if (arrived('DestroyRoom')) {
      compare('destroyedAt', 'destroyCause')
      compared.push(['statistics', ledger['statistics'], inOurSpelling(vendor['statistics'] as Row)])
      compareInfo(Object.keys(here).filter((name) => name !== 'roomType' && name !== 'notice'))
    }
  }
  return compared.flatMap(([name, ours, theirs]) =>
    isDeepStrictEqual(ours, theirs) ? [] : [`${name} is ${JSON.stringify(ours)} here and ${JSON.stringify(theirs)} at the vendor`],
  )
}

const inOurSpelling = (totals: Row): Row =>
  Object.fromEntries(Object.entries(totals).map(([name, value]) => [name.charAt(0).toLowerCase() + name.slice(1), value]))

/** Collects all of a sandbox's callback deliveries. The sandbox itself keeps only the most recent ones. */
export const watchDeliveries = (sandbox: Sandbox) => {
  const seen = new Set<CallbackDelivery>()
  const look = (): void => sandbox.deliveries().forEach((delivery) => seen.add(delivery))
  const timer = setInterval(look, 100)
  return {
    /** Returns the deliveries grouped by room, in chronological order. */
    ofRooms: (): ReadonlyMap<string, CallbackDelivery[]> => {
      look()
      return Map.groupBy([...seen], ({ roomId }) => roomId)
    },
    all: (): readonly CallbackDelivery[] => [...seen],
    stop: (): void => clearInterval(timer),
  }
}

/** Polls until nothing differs or the timeout expires, and returns the remaining differences. The room index and histories lag behind the log. */
export const waitForRemainingDifferences = async (compare: () => Promise<string[]>, timeoutMs: number): Promise<string[]> => {
  for (const deadline = Date.now() + timeoutMs; ; await delay(50)) {
    const found = await compare()
    if (found.length === 0 || Date.now() > deadline) {
      return found
    }
  }
}
