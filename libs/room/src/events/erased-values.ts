/** Compares what the vendor reports with what an erasure has left of it. Nothing is kept of the account, so its alias matches any text. */
import type { RoomEventMetadata } from './events.js'
import type { StoredEvent } from './room-stream.js'

/** The spellings of an alias: plain, percent-encoded, as a host name, and quoted in place of a JSON number. */
const aliasPattern = /"?erased(?::|%3A|-)\d+(?:\.invalid)?"?/

/** An erasure serializes the JSON strings that it changes again, which drops optional escapes. */
const removeOptionalEscapes = (text: string): string =>
  text.replace(/\\+u([\da-f]{4})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16))).replace(/\\+\//g, '/')

/** True if an erasure could have turned `reported` into `stored`. For example, `live_erased:7` matches `live_ann`. */
export const matchesErasedText = (stored: string, reported: string): boolean => {
  const [prefix = '', ...infixes] = removeOptionalEscapes(stored).split(aliasPattern)
  const suffix = infixes.pop()
  if (suffix === undefined) {
    return stored === reported
  }
  // A regular expression with several wildcards could backtrack for a long time on a user's text.
  const text = removeOptionalEscapes(reported)
  let end = prefix.length
  for (const infix of infixes) {
    const start = text.indexOf(infix, end + 1)
    if (start < 0) {
      return false
    }
    end = start + infix.length
  }
  return text.startsWith(prefix) && text.endsWith(suffix) && end < text.length - suffix.length
}

/** In these fields, null is a value that the vendor reported. Elsewhere, it means that an erasure removed the text. */
const nullableFields = new Set(['account', 'cause'])

/** True if `reported` has every value that an erasure kept in `stored`. */
export const matchesErasedValue = (stored: unknown, reported: unknown, field = ''): boolean => {
  if (typeof reported === 'string') {
    return typeof stored === 'string' ? matchesErasedText(stored, reported) : stored === null && !nullableFields.has(field)
  }
  if (typeof stored !== 'object' || typeof reported !== 'object' || stored === null || reported === null) {
    return stored === reported
  }
  const storedEntries = Object.entries(stored)
  const reportedEntries = Object.entries(reported)
  const isCollection = Array.isArray(stored) || field === 'entries'
  if (isCollection && storedEntries.length !== reportedEntries.length) {
    return false
  }
  // A metadata key can contain an alias too.
  return storedEntries.every(([key, value]) =>
    reportedEntries.some(
      ([otherKey, other]) => matchesErasedText(key, otherKey) && matchesErasedValue(value, other, isCollection ? '' : key),
    ),
  )
}

/** Stands for the time of an imported callback that has neither an `EventTime` nor a time of receipt. */
export const noCallbackTime = ''

/** Returns the times under which a duplicate can find an erased callback, or an empty list for any other event. */
export const listErasedCallbackTimes = ({ data, metadata, foreign }: StoredEvent): readonly string[] => {
  const { erasure, source, claimedAt, occurredAt, callback } = (foreign === undefined ? metadata : {}) as RoomEventMetadata
  // An import records the lines of an erased account without their bodies.
  const isErased = erasure !== undefined || ('roomId' in data && callback?.receivedFrom === 'import' && callback.body === '')
  if (!isErased || source !== 'callback') {
    return []
  }
  if ('roomId' in data) {
    return [claimedAt ?? occurredAt]
  }
  const time = callback?.eventTime ?? callback?.receivedAt
  // A callback without a time of its own has its time of receipt in the inbox, but may have none in an imported file.
  return time === undefined ? [noCallbackTime, occurredAt] : [time]
}
