import { getUtcOffsetMs } from '#formats'
import type { TimeBounds } from '#room'
import { chineseMessages } from '../messages-chinese.js'
import { englishMessages, formatVerifierMessage, type VerifierMessage, type VerifierMessageCode } from '../messages.js'

export const messageCatalogs = { en: englishMessages, zh: chineseMessages }
export type ReportLanguage = keyof typeof messageCatalogs

/** Formats the texts of a report in one language and time zone. */
export const createWording = (language: ReportLanguage, requestedZone = 'UTC') => {
  const zone = isKnownZone(requestedZone) ? requestedZone : 'UTC'
  const format = (message: VerifierMessage): string => formatVerifierMessage(message, messageCatalogs[language])
  const say = (code: VerifierMessageCode, values?: VerifierMessage['values']): string => format({ code, values })
  const formatTime = (time: string): string => (zone === 'UTC' ? time : formatLocalTime(Date.parse(time), zone))
  const formatBounds = ({ after, by }: TimeBounds): string =>
    after === null ? say('time-before', { by: formatTime(by) }) : say('time-between', { after: formatTime(after), by: formatTime(by) })
  return { zone, format, say, formatTime, formatBounds }
}
export type Wording = ReturnType<typeof createWording>

/** The auditor's computer may know fewer zones than the service does. */
const isKnownZone = (zone: string): boolean => {
  try {
    getUtcOffsetMs(0, zone)
    return true
  } catch {
    return false
  }
}

/** Returns a time such as `2026-07-01 00:00:00 +07:00`. The offset tells apart the two hours at the end of daylight saving time. */
const formatLocalTime = (unixMs: number, zone: string): string => {
  const offsetMs = getUtcOffsetMs(unixMs, zone)
  const localTime = new Date(unixMs + offsetMs).toISOString().replace(/T(.{8}).*/, ' $1')
  return `${localTime} ${offsetMs < 0 ? '-' : '+'}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`
}
