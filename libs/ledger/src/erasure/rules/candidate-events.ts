import { isAccountValue } from '#formats'
import { getRoomIdOfStream } from '#room'
import type { RecordedEvent } from '#store'
import { accessEventType } from '../../common/streams.js'
import { isRoomIdValue, isTextValue } from '../../stored-events/callback-body.js'
import { listEventFields } from '../../stored-events/event-fields.js'
import { createWordFinder } from '../../stored-events/find-word.js'
import { listStringsInForeignEvent } from './foreign-event.js'
import { renameRoomsInCursor } from './room-references.js'
import { readCallbackValues } from '../../stored-events/stored-callback.js'

/** Matches an escape that could hide a printable ASCII character from a plain text search, such as `%61` or `\u0061` for `a`. */
const escapedAscii = /\\u00[2-7]|%[2-7]/i
/** Matches a version 5 UUID, which is the kind of event ID that an erasure replaces. */
export const derivedIdPattern = /^[\da-f]{8}-[\da-f]{4}-5[\da-f]{3}-/

/**
 * Creates a predicate that returns true if an event may refer to the account, so that the erasure must examine its stream. The predicate
 * sees only one event, and also matches similar accounts, so the erasure may still find nothing to change.
 */
export const createErasureCandidateFilter = (account: string): ((event: RecordedEvent) => boolean) => {
  const findAccount = createWordFinder(account)
  const containsAccount = (text: string): boolean => text === account || findAccount(text).length > 0
  const cursorContainsAccount = (value: string): boolean =>
    renameRoomsInCursor(value, (name) => (containsAccount(name) ? '-' : name)) !== value
  /** True if none of the characters in the account ID need escaping. The vendor may escape them in its JSON anyway. */
  const needsNoEscaping = /^[\w.~-]+$/.test(account)

  /** A quick filter that rules out most callbacks that do not contain the account. It is ten times faster than a full search. */
  const isClearlyUnrelated = ({ stream, data, metadata }: RecordedEvent): boolean => {
    if (metadata['callback'] === undefined) {
      return false
    }
    const text = JSON.stringify([stream, data, metadata])
    if (text.includes(account)) {
      return false
    }
    return needsNoEscaping && !escapedAscii.test(text)
  }

  return (event) => {
    if (event.foreign !== undefined) {
      return [getRoomIdOfStream(event.stream) ?? '', ...listStringsInForeignEvent(event)].some(containsAccount)
    }
    if (isClearlyUnrelated(event)) {
      return false
    }
    const isCandidateField = ({ kind, value }: ReturnType<typeof listEventFields>[number]): boolean => {
      if (kind === 'other') {
        return (event.type === accessEventType && derivedIdPattern.test(value)) || cursorContainsAccount(value)
      }
      return containsAccount(value)
    }
    return (
      containsAccount(getRoomIdOfStream(event.stream) ?? '') ||
      listEventFields(event).some(isCandidateField) ||
      readCallbackValues(event).some(
        (value) => (isAccountValue(value) || isRoomIdValue(value) || isTextValue(value)) && containsAccount(value.text),
      )
    )
  }
}
