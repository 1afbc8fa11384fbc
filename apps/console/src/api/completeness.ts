/** The fields that say how complete a response is. */
interface Marks {
  readonly indexLag?: number
  readonly expiredBefore?: string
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

/** Returns the `total` of a list that was requested with `count=true`, or undefined unless that total is exact. */
export const getExactTotal = (data: unknown): number | undefined => (hasIndexLag(data) ? undefined : listResponses(data)[0]?.total)
