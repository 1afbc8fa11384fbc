/** The fields that say how complete a response is. */
interface Marks {
  readonly indexLag?: number
  readonly expiredBefore?: string
  readonly inboxBacklog?: number
  readonly coverageGaps?: { readonly count: number; readonly seconds: number }
  readonly total?: number
}

/** Returns the responses in a query's data: all pages of an infinite query, or else the data itself. */
const listResponses = (data: unknown): readonly Marks[] => {
  if (typeof data !== 'object' || data === null) {
    return []
  }
  return 'pages' in data ? (data.pages as readonly Marks[]) : [data]
}

/** Returns whether any of a query's data was read while the index was behind the event log. */
export const hasIndexLag = (data: unknown): boolean => listResponses(data).some(({ indexLag }) => indexLag !== undefined)

/** Returns the retention cutoff, if a query's data reaches into time that retention has emptied. */
export const findExpiredBefore = (data: unknown): string | undefined =>
  listResponses(data).find(({ expiredBefore }) => expiredBefore)?.expiredBefore

/** Returns the number of callbacks that a query's data lacks, because they waited in the inbox. */
export const countInboxBacklog = (data: unknown): number => Math.max(0, ...listResponses(data).map(({ inboxBacklog = 0 }) => inboxBacklog))

/** Returns for how many seconds of a query's period callbacks may have been missed. */
export const countGapSeconds = (data: unknown): number => listResponses(data)[0]?.coverageGaps?.seconds ?? 0

/** Removes `coverageGaps` from a response if they are all brief restarts, which must not look like an incident. */
export const ignoreBriefRestarts = async (response: Response): Promise<Response> => {
  const { headers, ok } = response
  const areAllBrief = headers.has('Ledger-Coverage-Gaps') && headers.get('Ledger-Coverage-Gaps') === headers.get('Ledger-Brief-Restarts')
  const isJson = ok && headers.get('Content-Type')?.startsWith('application/json')
  return areAllBrief && isJson ? new Response(JSON.stringify({ ...(await response.json()), coverageGaps: undefined }), response) : response
}

/** Returns the `total` of a list that was requested with `count=true`, or undefined unless that total is exact. */
export const getExactTotal = (data: unknown): number | undefined => (hasIndexLag(data) ? undefined : listResponses(data)[0]?.total)
