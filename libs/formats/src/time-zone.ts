/** The most recently used formatter. Creating one is slow, and callers usually convert many times in the same zone. */
let cachedFormat: { readonly timeZone: string; readonly format: Intl.DateTimeFormat } | undefined

/**
 * Returns how far a time zone is ahead of UTC at the given time, in milliseconds.
 *
 * @param timeZone An IANA name or an offset such as `+08:00`. The default is the computer's time zone.
 */
export const getUtcOffsetMs = (unixMs: number, timeZone?: string): number => {
  if (timeZone === undefined) {
    return -new Date(unixMs).getTimezoneOffset() * 60_000
  }
  if (cachedFormat?.timeZone !== timeZone) {
    cachedFormat = { timeZone, format: new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' }) }
  }
  const [, sign, hours = 0, minutes = 0, seconds = 0] = /GMT([+-])(\d\d):(\d\d)(?::(\d\d))?/.exec(cachedFormat.format.format(unixMs)) ?? []
  const offsetSeconds = Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)
  return (sign === '-' ? -offsetSeconds : offsetSeconds) * 1000
}
