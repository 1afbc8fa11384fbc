import { getUtcOffsetMs } from '#formats'

interface Period {
  readonly from?: string | undefined
  readonly to?: string | undefined
  readonly zone?: string | undefined
}

/**
 * Names a download after its period and time zone, as in `broadcasts_from-2026-03-01_to-2026-04-01_Asia-Jakarta.csv`. The rows do not
 * record either, so the name is what tells two statements apart.
 */
export const nameCsvFile = (subject: string, period: Period): string => `${nameAfterPeriod(subject, period)}.csv`

/** Like `nameCsvFile`, without the extension. */
export const nameAfterPeriod = (subject: string, { from, to, zone }: Period): string => {
  const timeZone = zone ?? 'UTC'
  const parts = [subject]
  if (from !== undefined) {
    parts.push(`from-${formatLocalTime(from, timeZone)}`)
  }
  if (to !== undefined) {
    parts.push(`to-${formatLocalTime(to, timeZone)}`)
  }
  if (parts.length > 1 || zone !== undefined) {
    const zoneName = /^[a-z]/i.test(timeZone) ? timeZone : `UTC${timeZone.replace(':', '')}`
    parts.push(zoneName.replaceAll(/[^\w+]/g, '-'))
  }
  return parts.join('_')
}

/** Formats a time as `2026-03-01T093000`, or as a date if it is midnight. Windows allows no colons in file names. */
const formatLocalTime = (timestamp: string, zone: string): string => {
  const unixMs = Date.parse(timestamp)
  const localTime = new Date(unixMs + getUtcOffsetMs(unixMs, zone)).toISOString()
  return localTime.replaceAll(/:|\.\d+Z$/g, '').replace('T000000', '')
}
