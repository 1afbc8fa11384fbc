// @ts-check

// Part of both projections, see definitions.ts: how they read an event and write an entry.
//
// EventStoreDB 22.10 faults where a text has U+2028 or U+2029, where a name has a control character and where one to be
// written has half a surrogate pair, and it reads NUL as "u0000". A client that names a key of a room's metadata could thus
// stop the projections. So these characters are handled as U+FFFF and the rest of their escape.
// Of half a pair nothing can be shown but U+FFFD. Relied on: all escapes are as JSON.stringify writes them.

/** Whether what was parsed for the event in hand has such characters. Hardly any has, and to look for them again takes long. */
let isOdd = false

/** @type {(raw: string) => any} */
const parsed = (raw) => {
  if (!/[\u2028\u2029\uffff]|\\[bfnrtu]/.test(raw)) return JSON.parse(raw)
  isOdd = true
  const escaped = raw
    .replace(/\u2028/g, '\\u2028')
    .replace(/\u2029/g, '\\u2029')
    .replace(/\uffff/g, '\\uffff')
  // With the escaped backslashes out of the way, each backslash that is left begins an escape.
  const marked = escaped.replace(/\\\\/g, '\uffffx').replace(/\\(?=[bfnrt]|u00[01]|ud[89a-f]|uffff)/g, '\uffff')
  return JSON.parse(marked.replace(/\uffffx/g, '\\\\'))
}

/** @type {(event: ProjectionEvent) => RoomEventMetadata} The body of the callback, long at times, is of no use here. */
const metadataOf = (event) => parsed(event.metadataRaw.replace(/"body":"(?:[^"\\]+|\\.)*"/, '"body":""'))

/** @type {{ [escape: string]: string }} */
const shortEscapes = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' }

/** @type {(text: string) => string} One kind of escape after the other: there are few, while a text may have very many. */
const plainText = (text) => {
  const escape = /\uffff(?!uffff)(u....|.)/
  let rest = text.replace(/\uffffud[89a-f]../g, '\ufffd')
  for (let found = escape.exec(rest); found !== null; found = escape.exec(rest)) {
    rest = rest.split(found[0]).join(shortEscapes[found[1]] ?? String.fromCharCode(parseInt(found[1].slice(1), 16)))
  }
  return rest.replace(/\uffffuffff/g, '\uffff')
}

/** @type {(value: any) => any} With the texts as they were. */
const plain = (value) => {
  if (typeof value === 'string') return value.indexOf('\uffff') < 0 ? value : plainText(value)
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(plain)
  /** @type {{ [name: string]: unknown }} */
  const copy = {}
  for (const name of Object.keys(value)) copy[name] = plain(value[name])
  return copy
}

/** @type {(category: string, event: ProjectionEvent, type: string, entry: object) => void} To the stream of the room. */
const publish = (category, event, type, entry) => {
  const room = event.streamId.slice(event.streamId.indexOf('-'))
  emit(category + room, type, isOdd ? plain(entry) : entry)
}

/** @type {(from: { readonly [name: string]: any }, names: string[], to: Entry) => void} */
const copy = (from, names, to) => {
  for (const name of names) if (from[name] !== undefined) to[name] = from[name]
}

const ofMetadata = ['occurredAt', 'timeSource', 'occurredAfter', 'claimedAt', 'recordedAt', 'source', 'actor', 'operationId', 'attribution']

/** @type {(event: ProjectionEvent) => Entry | undefined} Returns the fields of every entry, or undefined without the ledger's metadata. */
const entryOf = (event) => {
  const metadata = metadataOf(event)
  const hasLedgerMetadata =
    typeof metadata.occurredAt === 'string' && typeof metadata.recordedAt === 'string' && typeof metadata.timeSource === 'string'
  if (!hasLedgerMetadata) {
    return undefined
  }
  /** @type {Entry} */
  const entry = { revision: event.sequenceNumber, eventId: event.eventId, type: event.eventType }
  copy(metadata, ofMetadata, entry)
  return entry
}

/**
 * Creates a handler that emits one entry per fact. It skips the events that other programs have written to a room's stream, because an
 * exception would stop the projection for every room.
 * @type {(category: string, type: string, addFields: (entry: Entry, event: ProjectionEvent) => void) => ProjectionHandler}
 */
const createHandler = (category, type, addFields) => (_state, event) => {
  isOdd = false
  let entry
  try {
    entry = event.streamId.indexOf('room-') === 0 ? entryOf(event) : undefined
    if (entry !== undefined) {
      addFields(entry, event)
    }
  } catch (_error) {
    return
  }
  if (entry !== undefined) {
    publish(category, event, type, entry)
  }
}
