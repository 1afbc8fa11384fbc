/**
 * All that the verifier says, in English. `{name}` stands for a value. Another language has the same codes, and of the values
 * those that it needs.
 */
export const englishMessages = {
  // The subject of a sentence.
  line: 'Line {line}',
  'line-of-event': 'Line {line} (event {eventId})',
  'checkpoint-in-line': 'The checkpoint in line {line}',
  'older-checkpoint': 'The older checkpoint',
  'seal-in-line': 'The seal in line {line}',

  // Of single lines.
  'content-altered': '{where} was altered: its content is not what its leaf commits to.',
  'spelling-altered': '{where} was altered: it is not written as the ledger writes it.',
  emptied: '{where} was altered: it was emptied without an erasure on record.',
  'event-altered': '{where} was altered: it is not the event that the ledger has there.',
  'event-inserted': '{where} was inserted: it is not the event that the ledger has there.',
  'event-moved': '{where} was moved: it is not the event that the ledger has there.',
  'event-removed': 'Before line {line} an event was removed: event {number} of the export.',
  'place-altered': '{where} was moved: its place in the ledger is not behind that of the line before.',
  'other-revision': '{where} is revision {revision} of {stream}, where revision {expected} is expected.',
  'other-filter': '{where} does not belong in an export with this filter: it was altered, or the filter in line 1 was.',
  'proof-altered': '{where} was altered: its leaf, its place or its proof does not lead to the signed root.',
  'proof-missing': '{where} has lost its place or its proof.',
  'proof-added': '{where} has a place or a proof, as only a filtered export has.',
  'no-event': '{where} cannot be read as an event: {why}.',
  'no-first-line': '{where} cannot be read as the first line of an export: {why}.',
  'is-first-line': 'it is a first line',
  'is-no-json': 'it is not a JSON object in UTF-8',
  'is-invalid': 'it is invalid at the field {field}',
  'is-unusual': 'it is not written as the ledger writes it',

  // Of the whole file.
  'first-line-removed': '{where} is an event: the first line of the export was removed.',
  'first-line-altered': '{where} was altered: its fields do not agree on whether the export is filtered.',
  'other-version': '{where} says that this is an export of version {version}; this program reads version {readable}.',
  'cut-off': 'The last line is missing: the file was cut off after line {line}, or that line was altered.',
  'lines-after-the-last': '{where} stands after the last line of the export.',
  'other-number': '{where} says that there are {said} events, but there are {events}.',
  'other-size': '{where} says another size than the checkpoint in line {last}: one of them was altered.',
  'other-origin': '{where} says another origin than the checkpoint in line {last}: one of them was altered.',
  'other-root': 'The events do not lead to the root that the checkpoint has.',
  'list-altered': '{where} was altered: its list of leaves is not what the ledger wrote.',
  'seal-missing': '{where} has no seal: nobody vouches that this is all that was exported.',
  'seal-lost': '{where} has lost its seal: nobody vouches that this is all that was exported.',
  'not-as-sealed': 'Something before the last line is not as it was sealed, such as the filter in line 1.',

  // Of keys and checkpoints.
  'no-checkpoint': '{what} is not a checkpoint as a ledger writes it.',
  'other-ledger': '{what} is of the ledger {origin}; the key given is that of {given}.',
  'signature-altered': '{what} was altered: its signature does not match.',
  'other-key': '{what} is not signed by the key given ({keys}), but by another.',
  'older-of-another': 'The older checkpoint is of another ledger: {origin}.',
  'events-lost': 'The older checkpoint has {older} events, this export was made at {size}: the ledger has lost some.',
  'events-rewritten': 'The first {older} events are not those of the older checkpoint.',

  // Notes on the scope of a good verdict.
  verified: 'Verified: {events} events, all of the ledger {origin} at {size} events.',
  'verified-filtered': 'Verified: {events} events of the ledger {origin} at {size} events.',
  root: 'Root {root}',
  filter: 'Filter {filter}',
  unsealed: 'Warning: it is not sealed. Its events are proved by the root all the same.',
  'unsealed-filtered': 'Warning: it is not sealed. Nobody vouches for its filter, nor that nothing was taken out of it since.',
  filtered: 'It is filtered: each of its events is proved to be in the ledger, but not that no other event fits the filter.',
  'whole-room': 'The revisions of the room run from 0 to {last} without a hole; that none came after them is not proved.',
  sealed: 'It is sealed: the ledger vouches that these are all the events that it found by this filter.',
  'of-this-room': 'Of this room: {note}',
  erased: '{count} events were erased on {date}.',
  'erased-before': '{count} events were erased before {date}.',
  continues: 'It continues the older checkpoint of {older} events.',
  'continuation-open': 'A filtered export cannot show that the ledger continues the older checkpoint: ask for a proof of consistency.',

  // Beginning and end of a bad verdict, and reasons for none.
  'one-wrong': 'NOT VERIFIED: 1 thing is not as the ledger wrote it.',
  'not-verified': 'NOT VERIFIED: {count} things are not as the ledger wrote them.',
  more: '… and {count} more.',
  'invalid-key': 'The key cannot be used: {why}.',
  'invalid-rotations': 'The statements of rotation are not what GET /v1/audit/public-keys answers.',
  unreadable: '{file} cannot be read. Choose it again.',
  'not-an-export': '{file} is no NDJSON export, which alone can be verified. A CSV proves nothing: export it again as NDJSON.',
} as const

export type VerifierMessageCode = keyof typeof englishMessages
export type VerifierMessageCatalog = Readonly<Record<VerifierMessageCode, string>>

/** Something that the verifier says, in no language yet. */
export interface VerifierMessage {
  readonly code: VerifierMessageCode
  readonly values?: Readonly<Record<string, string | number | VerifierMessage>> | undefined
}

/** @param words of the language. Default: English */
export const formatVerifierMessage = ({ code, values = {} }: VerifierMessage, words: VerifierMessageCatalog = englishMessages): string =>
  words[code].replaceAll(/\{(\w+)\}/g, (_, name: string) => {
    const value = values[name]
    return typeof value === 'object' ? formatVerifierMessage(value, words) : String(value)
  })
