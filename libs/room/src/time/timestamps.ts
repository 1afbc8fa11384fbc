/** All timestamps have the same RFC 3339 UTC format, so they compare as strings. */

export const maxTimestamp = (a: string, b: string): string => (a > b ? a : b)

export const minTimestamp = (a: string, b: string): string => (a < b ? a : b)

export const addMilliseconds = (time: string, ms: number): string => new Date(Date.parse(time) + ms).toISOString()

/** Returns the milliseconds from `earlier` to `later`. */
export const getElapsedMs = (earlier: string, later: string): number => Date.parse(later) - Date.parse(earlier)
