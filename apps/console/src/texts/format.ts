// Share one formatter, because creating one costs more than rendering a table row.
export const { format: formatNumber } = new Intl.NumberFormat('en')
export const pluralize = (count: number, singular: string, plural: string): string =>
  `${formatNumber(count)} ${count === 1 ? singular : plural}`

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)

type DurationUnits = readonly [hours: string, minutes: string, seconds: string]
export const englishUnits: DurationUnits = ['h', 'min', 's']
export const chineseUnits: DurationUnits = ['小时', '分', '秒']

/** Formats a duration such as `12 h 15 min`. It is rounded down, so that a lower bound is never overstated. */
export const formatDuration = (totalSeconds: number, units: DurationUnits, withSeconds = false): string => {
  const seconds = Math.floor(totalSeconds)
  const parts = [
    seconds >= 3600 && `${formatNumber(Math.floor(seconds / 3600))} ${units[0]}`,
    seconds >= 60 && `${Math.floor(seconds / 60) % 60} ${units[1]}`,
    (seconds < 60 || withSeconds) && `${seconds % 60} ${units[2]}`,
  ]
  return parts.filter(Boolean).join(' ')
}

/** Removes references such as "See docs/….md" from a message of the service, because a browser cannot open the server's files. */
export const omitManualPaths = (message: string): string => message.replaceAll(/:? \(?see docs\/\S+/gi, '')

/** Returns a field's translated label, or its API name if it has no translation. */
export const getFieldLabel = (names: Readonly<Record<string, string>>, field: string): string =>
  Object.hasOwn(names, field) ? names[field]! : field
