export type ShowTimes = (text: string) => string

/**
 * Shows the times that a text of ours holds in a time zone, with their offset. UTC: as the record has them.
 * @param zone one that `@TimeZone` accepts
 */
export const timesIn = (zone: string): ShowTimes => {
  if (zone === 'UTC') return (text) => text
  const twoDigits = { month: '2-digit', day: '2-digit', hour: '2-digit', minute: '2-digit', second: '2-digit' } as const
  const more = { year: 'numeric', fractionalSecondDigits: 3, timeZoneName: 'shortOffset' } as const
  // Swedish writes a date as ISO 8601 does.
  const format = new Intl.DateTimeFormat('sv', { ...twoDigits, ...more, timeZone: zone })
  const shown = (time: string): string =>
    format
      .format(new Date(time))
      .replace(',', '.')
      .replace(/GMT(?=.)/, '')
      .replaceAll(' ', '\u00a0')
  // An account may have a name that only looks like a time.
  return (text) => text.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, (time) => (Number.isNaN(Date.parse(time)) ? time : shown(time)))
}
