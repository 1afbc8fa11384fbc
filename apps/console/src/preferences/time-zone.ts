import { getUtcOffsetMs } from '#formats'

/** The time zone in which times are displayed: `local` for the zone of the user's computer, `utc`, or an IANA name such as `Asia/Jakarta`. */
export type TimeZoneChoice = string

/** Converts a choice to the `timeZone` option of `Intl`, in which undefined means the computer's zone. */
export const toIntlTimeZone = (zone: TimeZoneChoice): string | undefined => {
  if (zone === 'local') {
    return undefined
  }
  return zone === 'utc' ? 'UTC' : zone
}

/** Returns the name of a time zone, such as `Europe/Berlin`. */
export const getTimeZoneName = (zone: TimeZoneChoice): string =>
  toIntlTimeZone(zone) ?? new Intl.DateTimeFormat().resolvedOptions().timeZone

/** Browsers list these zones by their former names, and accept both. */
const currentZoneNames: Readonly<Record<string, string>> = {
  'Africa/Asmera': 'Africa/Asmara',
  'America/Godthab': 'America/Nuuk',
  'Asia/Calcutta': 'Asia/Kolkata',
  'Asia/Katmandu': 'Asia/Kathmandu',
  'Asia/Rangoon': 'Asia/Yangon',
  'Asia/Saigon': 'Asia/Ho_Chi_Minh',
  'Atlantic/Faeroe': 'Atlantic/Faroe',
  'Europe/Kiev': 'Europe/Kyiv',
}

/** Returns the choices that the user can select, with `local` and `utc` first. */
export const listTimeZoneChoices = (): readonly TimeZoneChoice[] => [
  'local',
  'utc',
  ...Intl.supportedValuesOf('timeZone')
    .filter((name) => name !== 'UTC')
    .map((name) => currentZoneNames[name] ?? name)
    .toSorted(),
]

/** Returns whether this browser knows a time zone. */
export const isSupportedTimeZone = (zone: TimeZoneChoice): boolean => {
  try {
    getUtcOffsetMs(0, toIntlTimeZone(zone))
    return true
  } catch {
    return false
  }
}

/** Formats a time zone's UTC offset at the given time, such as `+07:00`. */
export const formatUtcOffset = (at: string, zone: TimeZoneChoice): string => {
  const offsetMs = getUtcOffsetMs(Date.parse(at), toIntlTimeZone(zone))
  const hoursAndMinutes = new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)
  return `${offsetMs < 0 ? '-' : '+'}${hoursAndMinutes}`
}

/** Returns the suffix of a displayed time, such as ` UTC` or ` UTC+7`. A time in the computer's own zone has no suffix. */
export const formatZoneSuffix = (at: string, zone: TimeZoneChoice): string => {
  if (zone === 'local') {
    return ''
  }
  const offset = zone === 'utc' ? '+00:00' : formatUtcOffset(at, zone)
  return offset === '+00:00' ? ' UTC' : ` UTC${offset.replace(/^([+-])0/, '$1').replace(/:00$/, '')}`
}
