import type { Schemas } from '../api/client.js'

type Owner = Schemas['OwnersItem']

/** Finds the number of the broadcast that something belongs to. The time between two broadcasts belongs to the earlier one. */
export interface BroadcastFinder {
  /** @param occurredAt On the vendor's clock. */
  readonly findByEvent: (occurredAt: string, eventId?: string) => number
  /** @param requestedAt On our clock. */
  readonly findByRequestTime: (requestedAt: string) => number
  /** Returns the broadcast of the fact that confirmed the operation, or else the last one that had begun when it was requested. */
  readonly findByOperation: (operation: Schemas['Operation']) => number
}

/** The first millisecond that belongs to a broadcast, on both clocks. */
interface Start {
  readonly vendorMs: number
  readonly ourMs: number
}

/** @param owners The room's whole owner trail, oldest first. It lacks any broadcast whose owner is unknown. */
export const createBroadcastFinder = (owners: readonly Owner[], latestLife: number): BroadcastFinder => {
  const starts = listStarts(owners, latestLife)
  const livesByEvent = new Map<string | undefined, number>(owners.map(({ eventId, life }) => [eventId, life]))
  const livesByOperation = new Map(owners.map(({ operationId, life }) => [operationId, life]))
  const findByTime = (clock: keyof Start, time: string): number => {
    const timeMs = Date.parse(time)
    return starts.findLastIndex((start) => start[clock] <= timeMs) + 1
  }
  const findByEvent = (occurredAt: string, eventId?: string): number => livesByEvent.get(eventId) ?? findByTime('vendorMs', occurredAt)
  return {
    findByEvent,
    findByRequestTime: (requestedAt) => findByTime('ourMs', requestedAt),
    findByOperation: ({ operationId, kind, confirmation, requestedAt }) => {
      // If a create's callback arrives after a check has confirmed it, the callback replaces that check in the trail.
      if (kind === 'create-room' && livesByOperation.has(operationId)) {
        return livesByOperation.get(operationId)!
      }
      const requestLife = findByTime('ourMs', requestedAt)
      if (!confirmation) {
        return requestLife
      }
      const confirmationLife = findByEvent(confirmation.occurredAt, confirmation.eventId)
      if (confirmation.source === 'callback' || (kind !== 'destroy-room' && livesByEvent.has(confirmation.eventId))) {
        return confirmationLife
      }
      // A check can confirm an operation much later, even during the next broadcast. If it finds that the room has been created again,
      // it dates the destroy by a whole second, which can precede the request.
      return Math.min(requestLife, confirmationLife)
    },
  }
}

const listStarts = (owners: readonly Owner[], latestLife: number): readonly Start[] => {
  const ownersByLife = Map.groupBy(owners, ({ life }) => life)
  const starts: Start[] = [{ vendorMs: -Infinity, ourMs: -Infinity }]
  let previousOwner: Owner | undefined
  for (let life = 2; life <= latestLife; life += 1) {
    previousOwner = ownersByLife.get(life - 1)?.at(-1) ?? previousOwner
    starts.push(findStart(ownersByLife.get(life)?.[0], previousOwner))
  }
  return starts
}

const findStart = (firstOwner: Owner | undefined, previousOwner: Owner | undefined): Start => {
  const start = firstOwner?.since ?? firstOwner?.sinceWithin?.after
  const previousEnd = previousOwner?.until ?? previousOwner?.untilWithin?.by
  const vendorMs = Math.max(start ? Date.parse(start) : -Infinity, previousEnd ? Date.parse(previousEnd) + 1 : -Infinity)
  // The offset is only an estimate, but a broadcast had certainly begun when its first event was recorded.
  const ourMs = firstOwner ? Math.min(vendorMs - (firstOwner.clockOffsetMs ?? 0), Date.parse(firstOwner.recordedAt)) : vendorMs
  return { vendorMs, ourMs }
}
