// @ts-check

// Helpers for parsing events and emitting entries. `definitions.ts` prepends this file to both projections.
//
// Projections must use only the JavaScript that EventStoreDB 22.10 supports, and must not depend on the clock or on random numbers.
//
// That server version mishandles some characters. A projection faults if a string contains U+2028 or U+2029, if a property name contains a
// control character, or if an emitted property name contains an unpaired surrogate. NUL is read as "u0000". A client could therefore stop
// the projections with one unusual metadata key.
//
// To prevent this, `parseJson` masks such characters: it replaces the backslash of their JSON escape with U+FFFF. They are unmasked just
// before the entry is emitted, and an unpaired surrogate becomes U+FFFD. The input must be escaped the way `JSON.stringify` does it.

/** Whether the current event has masked characters. Few events do, so this flag usually saves a slow search through the entry. */
let hasMaskedCharacters = false

/** @type {(json: string) => any} Parses JSON, and masks the characters that the server mishandles. */
const parseJson = (json) => {
  if (!/[\u2028\u2029\uffff]|\\[bfnrtu]/.test(json)) {
    return JSON.parse(json)
  }
  hasMaskedCharacters = true
  const escaped = json
    .replace(/\u2028/g, '\\u2028')
    .replace(/\u2029/g, '\\u2029')
    .replace(/\uffff/g, '\\uffff')
  // Temporarily replace the escaped backslashes, so that every remaining backslash starts an escape sequence.
  const masked = escaped.replace(/\\\\/g, '\uffffx').replace(/\\(?=[bfnrt]|u00[01]|ud[89a-f]|uffff)/g, '\uffff')
  return JSON.parse(masked.replace(/\uffffx/g, '\\\\'))
}

/** @type {(event: ProjectionEvent) => RoomEventMetadata} Skips the stored callback body, which can be large and is not needed. */
const parseMetadata = (event) => parseJson(event.metadataRaw.replace(/"body":"(?:[^"\\]+|\\.)*"/, '"body":""'))

/** @type {{ [escape: string]: string }} */
const shortEscapes = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' }

/**
 * Restores the masked characters in a string. Each pass replaces all occurrences of one escape sequence, because a string can have many
 * occurrences but only a few distinct sequences.
 * @type {(masked: string) => string}
 */
const unmaskString = (masked) => {
  const maskedEscape = /\uffff(?!uffff)(u....|.)/
  let result = masked.replace(/\uffffud[89a-f]../g, '\ufffd')
  for (let match = maskedEscape.exec(result); match !== null; match = maskedEscape.exec(result)) {
    result = result.split(match[0]).join(shortEscapes[match[1]] ?? String.fromCharCode(parseInt(match[1].slice(1), 16)))
  }
  return result.replace(/\uffffuffff/g, '\uffff')
}

/** @type {(value: any) => any} Returns a deep copy in which all string values are unmasked. Property names stay masked. */
const unmask = (value) => {
  if (typeof value === 'string') {
    return value.indexOf('\uffff') < 0 ? value : unmaskString(value)
  }
  if (typeof value !== 'object' || value === null) {
    return value
  }
  if (Array.isArray(value)) {
    return value.map(unmask)
  }
  /** @type {{ [name: string]: unknown }} */
  const copy = {}
  for (const name of Object.keys(value)) {
    copy[name] = unmask(value[name])
  }
  return copy
}

/** @type {(category: string, event: ProjectionEvent, type: string, entry: object) => void} Emits to `{category}-{roomId}`. */
const emitEntry = (category, event, type, entry) => {
  const roomSuffix = event.streamId.slice(event.streamId.indexOf('-'))
  emit(category + roomSuffix, type, hasMaskedCharacters ? unmask(entry) : entry)
}

/** @type {(source: { readonly [name: string]: any }, names: string[], entry: Entry) => void} */
const copyDefinedFields = (source, names, entry) => {
  for (const name of names) {
    if (source[name] !== undefined) {
      entry[name] = source[name]
    }
  }
}

const metadataFields = [
  'occurredAt',
  'timeSource',
  'occurredAfter',
  'claimedAt',
  'recordedAt',
  'source',
  'actor',
  'operationId',
  'attribution',
]

/**
 * Creates an entry with the fields that both projections emit. Returns undefined if the event lacks the ledger's metadata.
 * @type {(event: ProjectionEvent) => Entry | undefined}
 */
const createEntry = (event) => {
  const metadata = parseMetadata(event)
  const hasLedgerMetadata =
    typeof metadata.occurredAt === 'string' && typeof metadata.recordedAt === 'string' && typeof metadata.timeSource === 'string'
  if (!hasLedgerMetadata) {
    return undefined
  }
  /** @type {Entry} */
  const entry = { revision: event.sequenceNumber, eventId: event.eventId, type: event.eventType }
  copyDefinedFields(metadata, metadataFields, entry)
  return entry
}

/**
 * Creates a handler that emits one entry per fact. It skips the events that other programs have written to a room's stream, because an
 * exception would stop the projection for every room.
 * @type {(category: string, type: string, addFields: (entry: Entry, event: ProjectionEvent) => void) => ProjectionHandler}
 */
const createHandler = (category, type, addFields) => (_state, event) => {
  hasMaskedCharacters = false
  let entry
  try {
    entry = event.streamId.indexOf('room-') === 0 ? createEntry(event) : undefined
    if (entry !== undefined) {
      addFields(entry, event)
    }
  } catch (_error) {
    return
  }
  if (entry !== undefined) {
    emitEntry(category, event, type, entry)
  }
}
