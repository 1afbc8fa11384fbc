import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { CallbackDelivery } from '../../../apps/sandbox/src/callback-sender.js'
import type { Sandbox } from '../../../apps/sandbox/src/index.js'

type Row = Readonly<Record<string, unknown>>

/** The fields that `get_room_info` returns for an active room. After reconciliation, the ledger must have all of them. */
const vendorInfoFields = [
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
  const wasDelivered = (...events: string[]): boolean => {
    const last = deliveries.findLast(({ command }) => events.some((event) => command === `Live.CallbackAfter${event}`))
    return last?.status === 'delivered'
  }
  const isDestroyed = vendor['status'] === 'destroyed'
  const [ledgerInfo, vendorInfo] = [(ledger['info'] ?? {}) as Row, vendor['info'] as Row]
  const comparisons: (readonly [name: string, ledgerValue: unknown, vendorValue: unknown])[] = [
    ['status', ledger['status'], vendor['status']],
    ['pendingOperations', ledger['pendingOperations'], []],
  ]
  const compare = (...names: string[]): void => names.forEach((name) => comparisons.push([name, ledger[name], vendor[name]]))
  const compareInfo = (names: readonly string[]): void =>
    names.forEach((name) => comparisons.push([name, ledgerInfo[name], vendorInfo[name]]))
  if (wasDelivered('CreateRoom')) {
    compare('createdAt')
  }
  if (deliveries.every(({ command, status }) => command !== 'Live.CallbackAfterCreateRoom' || status === 'delivered')) {
    compare('life')
  }
  if (!isDestroyed) {
    compare('owner')
    compareInfo(vendorInfoFields)
  } else {
    if (wasDelivered('ChangeOwner', 'CreateRoom')) {
      compare('owner')
    }
    if (wasDelivered('DestroyRoom')) {
      compare('destroyedAt', 'destroyCause')
      comparisons.push(['statistics', ledger['statistics'], toCamelCaseKeys(vendor['statistics'] as Row)])
      compareInfo(Object.keys(ledgerInfo).filter((name) => name !== 'roomType' && name !== 'notice'))
    }
  }
  return comparisons.flatMap(([name, ledgerValue, vendorValue]) =>
    isDeepStrictEqual(ledgerValue, vendorValue)
      ? []
      : [`${name} is ${JSON.stringify(ledgerValue)} in the ledger and ${JSON.stringify(vendorValue)} at the vendor`],
  )
}

const toCamelCaseKeys = (totals: Row): Row =>
  Object.fromEntries(Object.entries(totals).map(([name, value]) => [name.charAt(0).toLowerCase() + name.slice(1), value]))

/** Collects all of a sandbox's callback deliveries. The sandbox itself keeps only the most recent ones. */
export const watchDeliveries = (sandbox: Sandbox) => {
  const seenDeliveries = new Set<CallbackDelivery>()
  const collect = (): void => sandbox.deliveries().forEach((delivery) => seenDeliveries.add(delivery))
  const timer = setInterval(collect, 100)
  return {
    /** Returns the deliveries grouped by room, in chronological order. */
    groupByRoom: (): ReadonlyMap<string, CallbackDelivery[]> => {
      collect()
      return Map.groupBy([...seenDeliveries], ({ roomId }) => roomId)
    },
    all: (): readonly CallbackDelivery[] => [...seenDeliveries],
    stop: (): void => clearInterval(timer),
  }
}

/**
 * Polls until nothing differs or the timeout expires, and returns the remaining differences. Polling is needed because the room
 * index and histories lag behind the log.
 */
export const waitForRemainingDifferences = async (compare: () => Promise<string[]>, timeoutMs: number): Promise<string[]> => {
  for (const deadline = Date.now() + timeoutMs; ; await delay(50)) {
    const differences = await compare()
    if (differences.length === 0 || Date.now() > deadline) {
      return differences
    }
  }
}
