/** Reformats every UTC timestamp in a string. */
export type TimeFormatter = (text: string) => string

const timestampPattern = /\d{4}-\d\d-\d\dT[\d:.]+Z/g

/**
 * Returns a formatter that shows timestamps in a time zone, with their offset. For UTC, timestamps stay as they were recorded.
 * @param zone A time zone that `@QueryTimeZone` accepts.
 */
export const createTimeFormatter = (zone: string): TimeFormatter => {
  if (zone === 'UTC') {
    return (text) => text
  }
  // The Swedish locale writes dates in ISO 8601 order.
  const format = new Intl.DateTimeFormat('sv', {
    year: 'numeric',
    month: '2-digit',
    day: '2-digit',
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
    fractionalSecondDigits: 3,
    timeZoneName: 'shortOffset',
    timeZone: zone,
  })
  const formatTimestamp = (timestamp: string): string => {
    // The match may be an account name that looks like a timestamp but is not a valid date.
    if (Number.isNaN(Date.parse(timestamp))) {
      return timestamp
    }
    return format
      .format(new Date(timestamp))
      .replace(',', '.')
      .replace(/GMT(?=.)/, '')
      .replaceAll(' ', '\u00a0')
  }
  return (text) => text.replace(timestampPattern, formatTimestamp)
}
