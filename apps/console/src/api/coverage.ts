import type { OperationResult } from '#client'
import { api } from './client.js'
import type { GapPeriod } from './completeness.js'
import { flattenPages, paginationOptions, useLoadEveryPage } from './pagination.js'
import { useHasScope } from './session.js'

export type CoverageGap = OperationResult<'listCoverageGaps'>['items'][number]

const useCanReadCoverage = (): boolean => {
  const hasScope = useHasScope()
  return hasScope('rooms:read') || hasScope('audit:read')
}

/** A gap that continues overlaps every future time, and no other gap does. */
const farFuture = '9000-01-01T00:00:00.000Z'

/** Returns the oldest gap that continues. */
export const useOngoingGap = (): CoverageGap | undefined => {
  const params = { query: { from: farFuture, limit: 1 } }
  return api.useQuery('get', '/v1/coverage', { params }, { enabled: useCanReadCoverage(), refetchInterval: 15_000 }).data?.items[0]
}

/** Fetches all coverage gaps of a period, oldest first. A brief restart is included only if the requested time is inside it. */
export const useCoverageGaps = ({ from, to, at }: GapPeriod) => {
  const query = api.useInfiniteQuery(
    'get',
    '/v1/coverage',
    { params: { query: { from, to, briefRestarts: at !== undefined, limit: 500 } } },
    { ...paginationOptions, enabled: useCanReadCoverage(), refetchInterval: 60_000 },
  )
  useLoadEveryPage(query)
  const isNotable = (gap: CoverageGap): boolean => !gap.briefRestart || (at !== undefined && gap.from <= at && at < gap.to!)
  return { query, gaps: query.data ? flattenPages(query.data).filter(isNotable) : [] }
}
