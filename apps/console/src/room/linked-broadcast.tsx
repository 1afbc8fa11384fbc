import { useQuery } from '@tanstack/react-query'
import { Navigate } from '@tanstack/react-router'
import { addMilliseconds } from '#room'
import { ledger, type Schemas } from '../api/client.js'
import { useFilters, type SearchParams } from '../components/filters.js'
import { LoadingIndicator } from '../components/page.js'
import { createBroadcastFinder } from './broadcast-finder.js'
import type { HistoryEntry } from './section-types.js'

/** Returns whether the URL has a `BroadcastReference`. */
export const hasBroadcastReference = ({ operationId, occurredAt, recordedBy }: SearchParams): boolean =>
  Boolean(operationId ?? occurredAt ?? recordedBy)

/** Returns undefined for a moment, and for an event that is not in the room's history, such as a change of seats. */
const fetchEntry = async (roomId: string, { occurredAt, eventId, recordedBy }: SearchParams): Promise<HistoryEntry | undefined> => {
  if (recordedBy) {
    return (await ledger.getRoomHistory({ roomId, knownAt: recordedBy, order: 'desc', limit: 1 })).items[0]
  }
  if (!occurredAt || !eventId) {
    return undefined
  }
  const range = { from: occurredAt, to: addMilliseconds(occurredAt, 1) }
  const { items } = await ledger.getRoomHistory({ roomId, ...range, include: 'operations', limit: 500 })
  return items.find((entry) => entry.eventId === eventId)
}

/** Returns undefined for a room with only one broadcast. Nothing comes from the cache, which may predate the latest broadcast. */
const fetchLife = async (roomId: string, reference: SearchParams): Promise<number | undefined> => {
  const { life: latestLife } = await ledger.getRoom({ roomId })
  if (latestLife <= 1) {
    return undefined
  }
  const entry = await fetchEntry(roomId, reference)
  // With `knownAt`, the number is as it was then, and a late callback may have changed it.
  if (entry?.life && !reference['recordedBy']) {
    return entry.life
  }
  const owners: Schemas['OwnersItem'][] = []
  for await (const owner of ledger.paginate('getRoomOwners', { roomId, limit: 500 })) {
    owners.push(owner)
  }
  const finder = createBroadcastFinder(owners, latestLife)
  // Requests and outcomes have no `life`.
  const operationId = entry?.life === null ? entry.operationId : reference['operationId']
  if (operationId) {
    return finder.findByOperation(await ledger.getOperation({ operationId }))
  }
  return finder.findByEvent(entry?.occurredAt ?? reference['occurredAt']!, entry?.eventId)
}

/** Replaces the URL's `BroadcastReference` with the number of its broadcast. If that cannot be found, the page shows all broadcasts. */
export const LinkedBroadcast = ({ roomId }: { readonly roomId: string }) => {
  const [search] = useFilters()
  const { data, isPending } = useQuery({
    queryKey: ['broadcast of', roomId, search],
    queryFn: async () => ({ life: await fetchLife(roomId, search) }),
    gcTime: 0,
  })
  if (isPending) {
    return <LoadingIndicator />
  }
  return <Navigate to="." search={{ life: data ? data.life?.toString() : 'all' }} replace />
}
