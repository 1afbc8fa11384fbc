import { useInfiniteQuery } from '@tanstack/react-query'
import { apiClient } from '../api/client.js'
import type { paths } from '../api/schema.js'
import type { StatusTone } from '../components/inline.js'
import type { Anomaly } from './open-anomalies.js'

/** The color of each kind of anomaly, with the most serious kind first. */
export const toneByKind: Readonly<Record<Anomaly['kind'], StatusTone>> = {
  'outside-action': 'bad',
  'events-missing': 'bad',
  'owner-change-unreported': 'bad',
  'accepted-but-not-done': 'bad',
  'owner-gap': 'warn',
  'changed-after-destroy': 'warn',
  'implausible-time': 'warn',
  'confirmed-by-reconciliation': 'warn',
  'operator-new-to-room': 'quiet',
  'late-callback': 'quiet',
}
export const kindsBySeverity = Object.keys(toneByKind) as Anomaly['kind'][]

const path = '/v1/audit/anomalies'
type AnomalyFilter = NonNullable<paths[typeof path]['get']['parameters']['query']> & { readonly limit: number }

/** Where the next page starts: the kinds that remain, and a cursor within the first of them. */
interface Position {
  readonly kinds: readonly Anomaly['kind'][]
  readonly cursor?: string | undefined
}

const fetchAnomalies = async (query: AnomalyFilter) => {
  const { data, error } = await apiClient.GET(path, { params: { query } })
  if (!data) {
    throw error
  }
  return data
}

/** The API lists anomalies by time, so a list that is longer than a page is read one kind after another. */
const fetchKindByKind = async (filter: AnomalyFilter, start: Position) => {
  const items: Anomaly[] = []
  let { kinds, cursor } = start
  let page
  do {
    page = await fetchAnomalies({ ...filter, kind: kinds[0], cursor })
    items.push(...page.items)
    cursor = page.nextCursor ?? undefined
    kinds = cursor === undefined ? kinds.slice(1) : kinds
  } while (kinds.length > 0 && items.length < filter.limit)
  return { ...page, items, next: kinds.length > 0 ? { kinds, cursor } : undefined }
}

export const fetchMostSeriousAnomalies = async (filter: AnomalyFilter) => {
  const newest = await fetchAnomalies(filter)
  const kinds = kindsBySeverity.filter((kind) => newest.total?.[kind])
  if (newest.nextCursor === null) {
    const items = kindsBySeverity.flatMap((kind) => newest.items.filter((item) => item.kind === kind))
    return { ...newest, items, next: undefined }
  }
  const { items, next } = await fetchKindByKind(filter, { kinds })
  return { ...newest, items, next }
}

/** Lists anomalies with the most serious kind first, and the newest first within a kind. The first page has the totals of all kinds. */
export const useAnomaliesBySeverity = (filter: AnomalyFilter) =>
  useInfiniteQuery({
    queryKey: ['get', path, 'by-severity', filter],
    queryFn: ({ pageParam }) => (pageParam ? fetchKindByKind(filter, pageParam) : fetchMostSeriousAnomalies(filter)),
    initialPageParam: undefined as Position | undefined,
    getNextPageParam: ({ next }) => next,
    refetchOnWindowFocus: false,
  })
