import { randomBytes, randomUUID } from 'node:crypto'
import { rewriteCursor, type Json, type JsonObject, type RecordedEvent, type EventReplacement } from '#store'
import { tryParseJson } from '#formats'
import type { CallbackEvidence } from '#room'
import { isAuditedStream } from '#audit'
import type { BeforeHookResponse } from '../callbacks/raw-callback.js'
import { merkleTreeStreams } from '../streams.js'
import { createErasureMetadata } from './erasure-recorder.js'

interface Erasure {
  readonly erasureId: string
  readonly account: string
  /** The name that replaces the account, such as `erased:7`. */
  readonly alias: string
}

/** Matches a JSON escape of a printable ASCII character, which could hide the account from a plain text search. */
const escapedAscii = /\\u00[2-7]/i
/** The fields that hold an account or a list of accounts, in our events and in the vendor's JSON. */
const accountFields = /^(owner|newOwner|from|to|admins|account|onBehalfOf)$|Account$/
/**
 * Fields that contain timestamps or fixed values defined by this service or the vendor. They are never changed, even if their value equals
 * the account name.
 */
const reservedFields = new Set(
  `schema occurredAt occurredAfter recordedAt claimedAt receivedAt requestedAt source timeSource sdkAppId attribution operationId salt
   kind type types change cause status method route command optPlatform takeSeatMode seatTemplate roomType result erasure remains`.split(
    /\s+/,
  ),
)
/** Fields that hold objects whose keys can contain user data. `entries` is keyed by room metadata key, and `lanes` by stream name. */
const fieldsWithUserKeys = new Set(['entries', 'lanes'])
/** Removes the reason and the note, because free text can identify a person without using the account name. */
const withoutFreeText = ({ reason: _reason, ...data }: JsonObject): JsonObject => ('note' in data ? { ...data, note: '' } : data)

/** Extracts the stored response of a before-hook callback. Its body is a JSON string, so it must be searched like a callback body. */
const splitResponse = (allData: JsonObject): { readonly data: JsonObject; readonly response?: BeforeHookResponse } => {
  const { response, ...data } = allData
  return response === undefined ? { data } : { data, response: response as BeforeHookResponse }
}

/**
 * Replaces an account name with its alias in events. Account fields are replaced only on an exact match. In other strings and in stream
 * names, the name is replaced wherever it is not adjacent to an ASCII letter or digit.
 * @param ids collects a map from old to new event IDs, because delivery progress refers to room events by ID
 */
export const createEraser = ({ erasureId, account, alias }: Erasure, ids = new Map<string, string>()) => {
  const escapedAccount = account.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
  // Match existing aliases too, so that they are skipped. Otherwise, resuming the erasure of the account `1` would match `erased:1`.
  const alternatives = account.startsWith('erased:') ? escapedAccount : `erased:\\d+|${escapedAccount}`
  const accountPattern = new RegExp(`(?<![A-Za-z0-9])(?:${alternatives})(?![A-Za-z0-9])`, 'g')
  /** True if the account name has no characters that need escaping. The vendor's JSON may still escape them unnecessarily. */
  const needsNoEscaping = /^[\w.~-]+$/.test(account)
  const replaceWord = (text: string): string => text.replace(accountPattern, (match) => (match === account ? alias : match))
  const replaceInText = (text: string): string => rewriteCursor(text, replaceWord) ?? replaceWord(text)
  const replaceInPath = (path: string): string =>
    path
      .split('/')
      .map((part) => {
        const decoded = tryDecodeUriComponent(part)
        const replaced = replaceInText(decoded)
        return replaced === decoded ? part : encodeURIComponent(replaced)
      })
      .join('/')
  /** Replaces the account in a stream name, but only after the first dash. For example, only `live_ann` is searched in `room-live_ann`. */
  const replaceInStreamName = (stream: string): string => {
    const start = stream.indexOf('-') + 1
    return start === 0 ? stream : stream.slice(0, start) + replaceInText(stream.slice(start))
  }

  /**
   * Replaces the account in a JSON value.
   * @param fieldName the field that holds the value
   * @param ids maps old event IDs to new ones
   */
  const replaceInJson = (value: Json, fieldName = '', ids: ReadonlyMap<string, string> = new Map(), isFreeText = false): Json => {
    if (typeof value === 'string') {
      if (!isFreeText && reservedFields.has(fieldName)) {
        return value
      }
      // `from` usually holds an account, but for a feed consumer it holds a cursor. The room ID in that cursor may contain the account.
      if (!isFreeText && accountFields.test(fieldName)) {
        return value === account ? alias : (rewriteCursor(value, replaceWord) ?? value)
      }
      return ids.get(value) ?? (fieldName === 'path' ? replaceInPath(value) : replaceInText(value))
    }
    if (typeof value !== 'object' || value === null) {
      return value
    }
    if (Array.isArray(value)) {
      return value.map((item: Json) => replaceInJson(item, fieldName, ids, isFreeText))
    }
    // An object with `kind` and `id` identifies a credential or a person, so treat its `id` as an account field.
    const isActor = 'kind' in value && 'id' in value
    return Object.fromEntries(
      Object.entries(value).map(([field, inner]) => [
        isFreeText ? replaceInText(field) : field,
        replaceInJson(inner, isActor && field === 'id' ? 'account' : field, ids, isFreeText || fieldsWithUserKeys.has(field)),
      ]),
    )
  }
  const containsAccount = (before: Json): boolean => JSON.stringify(before) !== JSON.stringify(replaceInJson(before))

  const callbackNamesAccount = ({ body, request }: Partial<CallbackEvidence>): boolean => {
    const content = tryParseJson(body ?? '') as Json | undefined
    return (
      (content === undefined ? replaceWord(body ?? '') !== body : containsAccount(content)) ||
      (request !== undefined && containsAccount({ ...request }))
    )
  }
  /** Quickly rules out events that cannot contain the account, which is true of most events. It is ten times faster than a full search. */
  const mayNameAccount = ({ stream, type, data, metadata }: RecordedEvent): boolean => {
    if (!needsNoEscaping || type === 'SubjectErased' || !isAuditedStream(merkleTreeStreams, stream)) {
      return true
    }
    const text = JSON.stringify([stream, data, metadata])
    return text.includes(account) || escapedAscii.test(text)
  }
  const namesAccount = (event: RecordedEvent): boolean => {
    if (!mayNameAccount(event)) {
      return false
    }
    const { callback, ...metadata } = event.metadata
    const { data, response } = splitResponse(event.data)
    if (replaceInStreamName(event.stream) !== event.stream || containsAccount(data) || containsAccount(metadata)) {
      return true
    }
    if (response !== undefined && callbackNamesAccount({ body: response.body })) {
      return true
    }
    return callback !== undefined && callbackNamesAccount(callback as Partial<CallbackEvidence>)
  }

  /** Returns undefined if the event needs no change. */
  const erase = (before: RecordedEvent, isNamed: boolean, ids: ReadonlyMap<string, string>): EventReplacement | undefined => {
    const { id, stream, metadata } = before
    const { data, response } = splitResponse(before.data)
    const { salt: _salt, callback, ...rest } = metadata
    const redacted = { data: replaceInJson(data, '', ids) as JsonObject, metadata: replaceInJson(rest, '', ids) as JsonObject }
    if (!isNamed && JSON.stringify([data, rest]) === JSON.stringify([redacted.data, redacted.metadata])) {
      return undefined
    }
    const renamed = { ...before, ...redacted, id: ids.get(id) ?? id, stream: replaceInStreamName(stream) }
    // Streams outside the Merkle tree have no salt and no proofs, so the event can simply be replaced.
    if (!isAuditedStream(merkleTreeStreams, stream)) {
      return { before, after: renamed }
    }
    const callbackFields = callback !== undefined && {
      callback: isNamed ? redactCallback(callback as unknown as CallbackEvidence) : callback,
    }
    const remainingData = isNamed ? withoutFreeText(redacted.data) : redacted.data
    const remainingResponse = response && isNamed ? { ...response, body: '' } : response
    const after = {
      ...renamed,
      data: remainingResponse ? { ...remainingData, response: remainingResponse } : remainingData,
      metadata: { ...redacted.metadata, ...callbackFields, erasure: createErasureMetadata(erasureId, before) },
    }
    return { before, after }
  }

  return {
    /** Returns true if the text contains the account as a separate word. */
    appearsIn: (text: string): boolean => replaceWord(text) !== text,
    namesAccount,
    /** Replaces the account in data that is not part of an event yet. */
    replaceAccount: (data: JsonObject): JsonObject => replaceInJson(data) as JsonObject,
    /**
     * Computes the replacements for one stream. Process room streams first, because other streams refer to their event IDs.
     * @param events must be in stream order
     */
    eraseIn: (events: readonly RecordedEvent[]): readonly EventReplacement[] => {
      const namingEvents = new Set(events.filter(namesAccount))
      for (const [oldId, newId] of assignNewIds(events, namingEvents)) {
        ids.set(oldId, newId)
      }
      return events.flatMap((event) => erase(event, namingEvents.has(event), ids) ?? [])
    },
  }
}

const tryDecodeUriComponent = (part: string): string => {
  try {
    return decodeURIComponent(part)
  } catch {
    return part
  }
}

/**
 * Redacts a callback, leaving only its command and delivery details. The hashes are randomized so that they cannot be used to guess the
 * account.
 */
const redactCallback = ({ command, optPlatform, receivedFrom, receivedAt, contentSha256 }: CallbackEvidence): JsonObject => ({
  command,
  ...(optPlatform !== undefined && { optPlatform }),
  receivedFrom: receivedFrom === 'import' ? receivedFrom : 'erased',
  ...(receivedAt !== undefined && { receivedAt }),
  bodySha256: randomBytes(32).toString('hex'),
  ...(contentSha256 !== undefined && { contentSha256: randomBytes(32).toString('hex') }),
  body: '',
})

/**
 * Returns true if the event ID is a version 5 UUID derived from the event's content, which could be used to guess the account. The IDs of
 * request and outcome events are safe, because they are derived only from the operation ID.
 */
const hasContentDerivedId = ({ id, data }: RecordedEvent): boolean => id.charAt(14) === '5' && !('operationId' in data)

/**
 * Replaces content-derived event IDs with random ones. Events with the same `occurredAt` are sorted by ID, so the new IDs must preserve
 * that order. Otherwise, the room's owner trail could change.
 */
const assignNewIds = (events: readonly RecordedEvent[], namingEvents: ReadonlySet<RecordedEvent>): ReadonlyMap<string, string> => {
  const ids = new Map<string, string>()
  for (const simultaneous of Map.groupBy(events, ({ metadata }) => metadata['occurredAt']).values()) {
    if (!simultaneous.some((event) => namingEvents.has(event))) {
      continue
    }
    const sorted = simultaneous.toSorted((a, b) => (a.id < b.id ? -1 : 1))
    const isReplaced = (event: RecordedEvent | undefined): boolean =>
      event !== undefined && namingEvents.has(event) && hasContentDerivedId(event)
    for (let from = 0; from < sorted.length; from += 1) {
      if (!isReplaced(sorted[from])) {
        continue
      }
      let end = from + 1
      while (isReplaced(sorted[end])) {
        end += 1
      }
      const randomIds = Array.from({ length: end - from }, () => createIdBetween(sorted[from - 1]?.id, sorted[end]?.id)).toSorted()
      for (const [index, id] of randomIds.entries()) {
        ids.set(sorted[from + index]!.id, id)
      }
      from = end
    }
  }
  return ids
}

/**
 * Returns a random ID that sorts between two other IDs. If those IDs are close together, the result shares the shortest necessary prefix
 * with them.
 */
const createIdBetween = (after = '', before = 'g'): string => {
  const neighbor = after || before
  for (let prefixLength = 0, tries = 0; prefixLength < neighbor.length; tries += 1) {
    const id = neighbor.slice(0, prefixLength) + randomUUID().slice(prefixLength)
    if (id > after && id < before) {
      return id
    }
    if (tries % 100 === 99) {
      prefixLength += 1
    }
  }
  return randomUUID()
}
