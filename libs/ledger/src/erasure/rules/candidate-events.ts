import { isAccountValue } from '#formats'
import { getRoomIdOfStream } from '#room'
import type { RecordedEvent } from '#store'
import { accessEventType } from '../../common/streams.js'
import { isRoomIdValue, isTextValue } from '../../stored-events/callback-body.js'
import { listEventFields } from '../../stored-events/event-fields.js'
import { createWordListFinder } from '../../stored-events/find-word.js'
import { listStringsInForeignEvent } from './foreign-event.js'
import { renameRoomsInCursor } from './room-references.js'
import { readCallbackValues } from '../../stored-events/stored-callback.js'

/** Matches an escape that could hide a printable ASCII character from a plain text search, such as `%61` or `\u0061` for `a`. */
const escapedAscii = /\\u00[2-7]|%[2-7]/i
/** Matches a version 5 UUID, which is the kind of event ID that an erasure replaces. */
export const derivedIdPattern = /^[\da-f]{8}-[\da-f]{4}-5[\da-f]{3}-/

/** True if none of the characters in the account ID need escaping. The vendor may escape them in its JSON anyway. */
const needsNoEscaping = (account: string): boolean => /^[\w.~-]+$/.test(account)

/** V8 runs out of memory on a pattern with too many alternatives. */
const accountsPerPattern = 500

/** Joins accounts into regular expressions, which is much faster than a search for each. It escapes only dots, so pass no other symbols. */
const toPatterns = (accounts: readonly string[]): readonly RegExp[] => {
  const groups = Map.groupBy(accounts, (_, index) => Math.floor(index / accountsPerPattern))
  return Array.from(groups.values(), (group) => new RegExp(group.join('|').replaceAll('.', '\\.')))
}

const listNamesInCursor = (value: string): readonly string[] => {
  const names: string[] = []
  renameRoomsInCursor(value, (name) => {
    names.push(name)
    return name
  })
  return names
}

/** Lists the strings of an event in which an erasure looks for its account. */
const listSearchedTexts = (event: RecordedEvent): readonly string[] => {
  const roomId = getRoomIdOfStream(event.stream) ?? ''
  if (event.foreign !== undefined) {
    return [roomId, ...listStringsInForeignEvent(event)]
  }
  const fieldTexts = listEventFields(event).flatMap(({ kind, value }) => (kind === 'other' ? listNamesInCursor(value) : value))
  const bodyValues = readCallbackValues(event).filter((value) => isAccountValue(value) || isRoomIdValue(value) || isTextValue(value))
  return [roomId, ...fieldTexts, ...bodyValues.map(({ text }) => text)]
}

/** Returns true for a request in the access log that has an event ID, which the erasure of any account may replace. */
const isRequestForEvent = (event: RecordedEvent): boolean =>
  event.foreign === undefined &&
  event.type === accessEventType &&
  listEventFields(event).some(({ kind, value }) => kind === 'other' && derivedIdPattern.test(value))

/**
 * Creates a function that returns the accounts to which an event may refer, so that their erasures must examine its stream. The function
 * sees only one event, and also matches similar accounts, so an erasure may still find nothing to change.
 */
export const createCandidateMatcher = (accounts: readonly string[]): ((event: RecordedEvent) => readonly string[]) => {
  const findAccounts = createWordListFinder(accounts)
  const plainPatterns = accounts.every(needsNoEscaping) ? toPatterns(accounts) : undefined

  /** A quick filter that rules out most callbacks that contain none of the accounts. It is ten times faster than a full search. */
  const isClearlyUnrelated = ({ stream, data, metadata, foreign }: RecordedEvent): boolean => {
    if (!plainPatterns || foreign !== undefined || metadata['callback'] === undefined) {
      return false
    }
    const text = JSON.stringify([stream, data, metadata])
    return !plainPatterns.some((pattern) => pattern.test(text)) && !escapedAscii.test(text)
  }

  return (event) => {
    if (isClearlyUnrelated(event)) {
      return []
    }
    return isRequestForEvent(event) ? accounts : findAccounts(listSearchedTexts(event))
  }
}
