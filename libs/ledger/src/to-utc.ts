/** Converts an RFC 3339 time to the ledger's format: UTC with milliseconds. Extra digits are truncated. Returns null if it is invalid. */
export const toUtcTimestamp = (input: unknown): string | null => {
  // In a URL, an unencoded `+` is decoded as a space, so restore it.
  const value = typeof input === 'string' ? input.replace(/ (?=\d\d:\d\d$)/, '+') : ''
  const [, year, month, day] = /^(\d{4})-(\d\d)-(\d\d)T\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/i.exec(value)?.map(Number) ?? []
  // `Date.parse` accepts February 30 and treats it as a day in March.
  if (!day || day > new Date(Date.UTC(year!, month!, 0)).getUTCDate() || Number.isNaN(Date.parse(value))) {
    return null
  }
  const time = new Date(value).toISOString()
  // A UTC offset can push the year outside 0000-9999, and such timestamps would not sort correctly as strings.
  return /^\d{4}-/.test(time) ? time : null
}
