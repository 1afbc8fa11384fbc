import { getUtcOffsetMs } from '#formats'

interface Period {
  readonly from?: string | undefined
  readonly to?: string | undefined
  readonly zone?: string | undefined
}

interface Selection extends Period {
  readonly owner?: string | readonly string[] | undefined
  readonly account?: string | undefined
  readonly person?: string | undefined
}

const maxAccountLength = 40

/**
 * Names a download after its account, period, and time zone, as in `broadcasts_ann_from-2026-03-01_to-2026-04-01_Asia-Jakarta.csv`. The
 * rows do not record the selection, so the name is what tells two statements apart.
 */
export const nameCsvFile = (subject: string, selection: Selection): string => `${nameAfterSelection(subject, selection)}.csv`

/** Like `nameCsvFile`, without the extension. */
export const nameAfterSelection = (subject: string, { owner, account, person, from, to, zone }: Selection): string => {
  const timeZone = zone ?? 'UTC'
  const parts = [subject]
  const accounts = [owner ?? account ?? person ?? []].flat().join('+')
  if (accounts !== '') {
    // Browsers decode the letters of other scripts again.
    parts.push(encodeURI(accounts.slice(0, maxAccountLength).replaceAll(/[^\p{L}\p{N}_@.+-]/gu, '-')))
  }
  if (from !== undefined) {
    parts.push(`from-${formatLocalTime(from, timeZone)}`)
  }
  if (to !== undefined) {
    parts.push(`to-${formatLocalTime(to, timeZone)}`)
  }
  if ((from ?? to ?? zone) !== undefined) {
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
