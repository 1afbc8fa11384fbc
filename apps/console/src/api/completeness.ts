/** The period in which a response's coverage gaps lie. An open end is undefined. */
export interface GapPeriod {
  readonly from?: string | undefined
  readonly to?: string | undefined
  /** The requested time, if there was one. */
  readonly at?: string | undefined
}

/** The fields that say how complete a response is. */
interface Marks {
  readonly indexLag?: number
  readonly expiredBefore?: string
  readonly inboxBacklog?: number
  readonly coveredSince?: string
  /** Added by `addGapPeriod`. */
  readonly gapPeriod?: GapPeriod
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

/** Returns when coverage began, if a query's period starts earlier. */
export const findCoveredSince = (data: unknown): string | undefined => listResponses(data)[0]?.coveredSince

/** Returns a query's period, if it has a gap that is notable or resolved. */
export const findGapPeriod = (data: unknown): GapPeriod | undefined => listResponses(data)[0]?.gapPeriod

/** Copies the period of a response's gaps from its headers into its body, unless it has only brief restarts. */
export const addGapPeriod = async (response: Response): Promise<Response> => {
  const { headers, ok, url } = response
  const hasNotableGaps =
    headers.has('Ledger-Resolved-Gaps') || Number(headers.get('Ledger-Coverage-Gaps')) > Number(headers.get('Ledger-Brief-Restarts'))
  const isJson = ok && headers.get('Content-Type')?.startsWith('application/json')
  if (!hasNotableGaps || !isJson) {
    return response
  }
  const [from, to] = (headers.get('Ledger-Coverage-Period') ?? '../..').split('/').map((time) => (time === '..' ? undefined : time))
  const gapPeriod: GapPeriod = { from, to, at: new URL(url).searchParams.get('at') ?? undefined }
  return new Response(JSON.stringify({ ...(await response.json()), gapPeriod }), response)
}

/** Returns the `total` of a list that was requested with `count=true`, or undefined unless that total is exact. */
export const getExactTotal = (data: unknown): number | undefined => (hasIndexLag(data) ? undefined : listResponses(data)[0]?.total)
