import { randomBytes, randomUUID } from 'node:crypto'
import { rewriteCursor, type Json, type JsonObject, type RecordedEvent, type EventReplacement } from '#store'
import { tryParseJson } from '#formats'
import type { CallbackEvidence } from '#room'
import { isStreamCovered } from '#audit'
import type { BeforeHookResponse } from '../callbacks/raw-callback.js'
import { evidenceStreams } from '../streams.js'
import { createErasureMark } from './erasure-recorder.js'

interface Erasure {
  readonly erasureId: string
  readonly account: string
  /** Replaces the account from then on: `erased:7`. */
  readonly alias: string
}

/** A letter, a digit or the like, as JSON may write it. */
const escaped = /\\u00[2-7]/i
/** Fields that hold an account, or a list of them: those of our events, and the vendor's. */
const accountFields = /^(owner|newOwner|from|to|admins|account|onBehalfOf)$|Account$/
/** Fields whose values are words of ours or the vendor's, or times: an account may have the same name. */
const ownWords = new Set(
  `schema occurredAt occurredAfter recordedAt claimedAt receivedAt requestedAt source timeSource sdkAppId attribution operationId salt
   kind type types change cause status method route command optPlatform takeSeatMode seatTemplate roomType result erasure remains`.split(
    /\s+/,
  ),
)
/** Fields whose inner names are texts too: of a room's metadata, and of streams that deliveries wait for. */
const withNamesInside = new Set(['entries', 'lanes'])
/** Drops free text: it may say more of an account than its name. */
const withoutFreeText = ({ reason: _reason, ...data }: JsonObject): JsonObject => ('note' in data ? { ...data, note: '' } : data)

/** Separates the stored response of a before-hook, whose body is JSON inside a string and must be searched like a callback body. */
const splitResponse = (allData: JsonObject): { readonly data: JsonObject; readonly response?: BeforeHookResponse } => {
  const { response, ...data } = allData
  return response === undefined ? { data } : { data, response: response as BeforeHookResponse }
}

/**
 * Takes an account out of events. Where a field holds an account, it is compared whole. In any other text, and in the names of
 * streams, the account is found where no ASCII letter or digit stands beside it.
 * @param ids collects the new ID of each event by its old ID, because the progress of deliveries refers to events of rooms
 */
export const createEraser = ({ erasureId, account, alias }: Erasure, ids = new Map<string, string>()) => {
  const literal = account.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
  // Aliases are matched too, and left alone. Otherwise a resumed erasure of the account `1` would find it again in `erased:1`.
  const alternatives = account.startsWith('erased:') ? literal : `erased:\\d+|${literal}`
  const word = new RegExp(`(?<![A-Za-z0-9])(?:${alternatives})(?![A-Za-z0-9])`, 'g')
  /** It is written in one way only, but for escapes in the vendor's JSON. */
  const isPlain = /^[\w.~-]+$/.test(account)
  const inWords = (text: string): string => text.replace(word, (match) => (match === account ? alias : match))
  const inText = (text: string): string => rewriteCursor(text, inWords) ?? inWords(text)
  const inPath = (path: string): string =>
    path
      .split('/')
      .map((part) => {
        const plain = decode(part)
        const reworded = inText(plain)
        return reworded === plain ? part : encodeURIComponent(reworded)
      })
      .join('/')
  /** The part that is not ours: of `room-live_ann` it is the room id. */
  const inStream = (stream: string): string => {
    const start = stream.indexOf('-') + 1
    return start === 0 ? stream : stream.slice(0, start) + inText(stream.slice(start))
  }

  /** @param name of the field that holds the value @param ids of events that have another one now */
  const reword = (value: Json, name = '', ids: ReadonlyMap<string, string> = new Map(), isText = false): Json => {
    if (typeof value === 'string') {
      if (!isText && ownWords.has(name)) {
        return value
      }
      // A consumer has a cursor in `from`, which names a room.
      if (!isText && accountFields.test(name)) {
        return value === account ? alias : (rewriteCursor(value, inWords) ?? value)
      }
      return ids.get(value) ?? (name === 'path' ? inPath(value) : inText(value))
    }
    if (typeof value !== 'object' || value === null) {
      return value
    }
    if (Array.isArray(value)) {
      return value.map((item: Json) => reword(item, name, ids, isText))
    }
    // A credential and a person are named by `kind` and `id`.
    const isActor = 'kind' in value && 'id' in value
    return Object.fromEntries(
      Object.entries(value).map(([field, inner]) => [
        isText ? inText(field) : field,
        reword(inner, isActor && field === 'id' ? 'account' : field, ids, isText || withNamesInside.has(field)),
      ]),
    )
  }
  const isChanged = (before: Json): boolean => JSON.stringify(before) !== JSON.stringify(reword(before))

  const namesIn = ({ body, request }: Partial<CallbackEvidence>): boolean => {
    const content = tryParseJson(body ?? '') as Json | undefined
    return (
      (content === undefined ? inWords(body ?? '') !== body : isChanged(content)) || (request !== undefined && isChanged({ ...request }))
    )
  }
  /** Most events do not hold the account in any form: to see that takes a tenth of the time. */
  const mayBeNamed = ({ stream, type, data, metadata }: RecordedEvent): boolean => {
    if (!isPlain || type === 'SubjectErased' || !isStreamCovered(evidenceStreams, stream)) {
      return true
    }
    const text = JSON.stringify([stream, data, metadata])
    return text.includes(account) || escaped.test(text)
  }
  const isNamed = (event: RecordedEvent): boolean => {
    if (!mayBeNamed(event)) {
      return false
    }
    const { callback, ...metadata } = event.metadata
    const { data, response } = splitResponse(event.data)
    if (inStream(event.stream) !== event.stream || isChanged(data) || isChanged(metadata)) {
      return true
    }
    if (response !== undefined && namesIn({ body: response.body })) {
      return true
    }
    return callback !== undefined && namesIn(callback as Partial<CallbackEvidence>)
  }

  /** @returns undefined where nothing is to change */
  const erase = (before: RecordedEvent, isNamed: boolean, ids: ReadonlyMap<string, string>): EventReplacement | undefined => {
    const { id, stream, metadata } = before
    const { data, response } = splitResponse(before.data)
    const { salt: _salt, callback, ...rest } = metadata
    const left = { data: reword(data, '', ids) as JsonObject, metadata: reword(rest, '', ids) as JsonObject }
    if (!isNamed && JSON.stringify([data, rest]) === JSON.stringify([left.data, left.metadata])) {
      return undefined
    }
    const moved = { ...before, ...left, id: ids.get(id) ?? id, stream: inStream(stream) }
    // Nothing is proved over the others, and they have no salt.
    if (!isStreamCovered(evidenceStreams, stream)) {
      return { before, after: moved }
    }
    const kept = callback !== undefined && { callback: isNamed ? emptied(callback as unknown as CallbackEvidence) : callback }
    const remainingData = isNamed ? withoutFreeText(left.data) : left.data
    const remainingResponse = response && isNamed ? { ...response, body: '' } : response
    const now = {
      ...moved,
      data: remainingResponse ? { ...remainingData, response: remainingResponse } : remainingData,
      metadata: { ...left.metadata, ...kept, erasure: createErasureMark(erasureId, before) },
    }
    return { before, after: now }
  }

  return {
    /** True if a text holds the account as a word. */
    appearsIn: (text: string): boolean => inWords(text) !== text,
    namesAccount: isNamed,
    /** Replaces the account in data that belongs to no event yet. */
    replaceAccount: (data: JsonObject): JsonObject => reword(data) as JsonObject,
    /** @param events all of one stream, in their order; first those of rooms @returns the changes */
    eraseIn: (events: readonly RecordedEvent[]): readonly EventReplacement[] => {
      const named = new Set(events.filter(isNamed))
      for (const [before, now] of newIds(events, named)) {
        ids.set(before, now)
      }
      return events.flatMap((event) => erase(event, named.has(event), ids) ?? [])
    },
  }
}
export type Eraser = ReturnType<typeof createEraser>

const decode = (part: string): string => {
  try {
    return decodeURIComponent(part)
  } catch {
    return part
  }
}

/** The rest of a callback: that there was one, and how it came. A hash of its body would lead to the account by trial. */
const emptied = ({ command, optPlatform, receivedFrom, receivedAt, contentSha256 }: CallbackEvidence): JsonObject => ({
  command,
  ...(optPlatform !== undefined && { optPlatform }),
  receivedFrom: receivedFrom === 'import' ? receivedFrom : 'erased',
  ...(receivedAt !== undefined && { receivedAt }),
  bodySha256: randomBytes(32).toString('hex'),
  ...(contentSha256 !== undefined && { contentSha256: randomBytes(32).toString('hex') }),
  body: '',
})

/**
 * An id that was computed from the content leads to it by trial. Those of requests and outcomes are computed from the operation's id
 * alone.
 */
const isDerived = ({ id, data }: RecordedEvent): boolean => id.charAt(14) === '5' && !('operationId' in data)

/**
 * Random ids in the place of those that lead to the content. Facts of one moment stand in the order of their ids: it stays the same,
 * and with it who owned the room after whom.
 */
const newIds = (events: readonly RecordedEvent[], named: ReadonlySet<RecordedEvent>): ReadonlyMap<string, string> => {
  const ids = new Map<string, string>()
  for (const tied of Map.groupBy(events, ({ metadata }) => metadata['occurredAt']).values()) {
    if (!tied.some((event) => named.has(event))) {
      continue
    }
    const sorted = tied.toSorted((a, b) => (a.id < b.id ? -1 : 1))
    const isReplaced = (event: RecordedEvent | undefined): boolean => event !== undefined && named.has(event) && isDerived(event)
    for (let from = 0; from < sorted.length; from += 1) {
      if (!isReplaced(sorted[from])) {
        continue
      }
      let end = from + 1
      while (isReplaced(sorted[end])) {
        end += 1
      }
      const fresh = Array.from({ length: end - from }, () => idBetween(sorted[from - 1]?.id, sorted[end]?.id)).toSorted()
      for (const [index, id] of fresh.entries()) {
        ids.set(sorted[from + index]!.id, id)
      }
      from = end
    }
  }
  return ids
}

/** A random id between two others. Only where these are alike does it begin as they do, for as many digits as it takes. */
const idBetween = (after = '', before = 'g'): string => {
  const alike = after || before
  for (let [kept, tries] = [0, 0]; kept < alike.length; tries += 1) {
    const id = alike.slice(0, kept) + randomUUID().slice(kept)
    if (id > after && id < before) {
      return id
    }
    if (tries % 100 === 99) {
      kept += 1
    }
  }
  return randomUUID()
}
