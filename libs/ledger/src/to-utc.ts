/** An RFC 3339 time in the ledger's own form, UTC with milliseconds: further digits are cut. `null`: it is not a valid time. */
export const toUtcTimestamp = (given: unknown): string | null => {
  // In an address, a + that is not encoded means a space.
  const value = typeof given === 'string' ? given.replace(/ (?=\d\d:\d\d$)/, '+') : ''
  const [, year, month, day] = /^(\d{4})-(\d\d)-(\d\d)T\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)$/i.exec(value)?.map(Number) ?? []
  // `Date.parse` takes February 30th for March 2nd.
  if (!day || day > new Date(Date.UTC(year!, month!, 0)).getUTCDate() || Number.isNaN(Date.parse(value))) {
    return null
  }
  const time = new Date(value).toISOString()
  // An offset may lead out of the years in which times compare as text.
  return /^\d{4}-/.test(time) ? time : null
}
