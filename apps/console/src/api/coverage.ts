import type { OperationResult } from '#client'
import { api } from './client.js'
import type { GapPeriod } from './completeness.js'
import { flattenPages, paginationOptions, useLoadEveryPage } from './pagination.js'
import { useHasScope } from './session.js'

export type CoverageGap = OperationResult<'listCoverageGaps'>['items'][number]

/** Fetches all coverage gaps of a period, oldest first. A brief restart is included only if the requested time is inside it. */
export const useCoverageGaps = ({ from, to, at }: GapPeriod) => {
  const hasScope = useHasScope()
  const query = api.useInfiniteQuery(
    'get',
    '/v1/coverage',
    { params: { query: { from, to, briefRestarts: at !== undefined, limit: 500 } } },
    { ...paginationOptions, enabled: hasScope('rooms:read') || hasScope('audit:read'), refetchInterval: 60_000 },
  )
  useLoadEveryPage(query)
  const isNotable = (gap: CoverageGap): boolean => !gap.briefRestart || (at !== undefined && gap.from <= at && at < gap.to!)
  return { query, gaps: query.data ? flattenPages(query.data).filter(isNotable) : [] }
}
