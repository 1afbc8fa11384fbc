import { decodeUtf8 } from '#audit/crypto'
import { isMissingEventList, toCanonicalJson, toMerkleLeaf, type MerkleLeaf } from '#audit/proofs'
import { tryParseJson } from '#formats'
import {
  findOnAirEventDefect,
  findRoomEventDefect,
  isFact,
  isOnAirEventType,
  onAirStreamPrefix,
  parseOnAirStreamName,
  parseRoomStreamName,
  roomStreamPrefix,
  type RoomEvent,
} from '#room'
import type { ExportFilter } from '../../event-filter.js'
import { formatExportRow, type ExportFooter, type ExportHeader, type ExportRow } from '../format.js'
import type { VerifierMessageCode, VerifierMessage } from './messages.js'

export type ParsedExportLine =
  | { readonly is: 'head'; readonly head: ExportHeader }
  /**
   * `content` is the event as canonical JSON. `flaw` is set if the line differs from the line that the ledger would write for this event.
   */
  | { readonly is: 'row'; readonly row: ExportRow; readonly content: string; readonly flaw: VerifierMessageCode | undefined }
  | { readonly is: 'end'; readonly end: ExportFooter }
  | { readonly is: 'unreadable'; readonly why: VerifierMessage }

/**
 * Parses one line of an export. The line must match either the ledger's own formatting or the output of `JSON.stringify` for the parsed
 * value. If other formatting were accepted, someone could change bytes in the line without being detected.
 */
export const parseExportLine = (bytes: Uint8Array): ParsedExportLine => {
  const text = decodeUtf8(bytes) ?? ''
  const fields = tryParseJson(text)
  if (!isObject(fields)) {
    return { is: 'unreadable', why: { code: 'is-no-json' } }
  }
  const is = 'roomLedgerExport' in fields ? 'head' : 'checkpoint' in fields ? 'end' : 'row'
  const invalid = findInvalidField(fields, { head: headFields, row: rowFields, end: endFields }[is])
  if (invalid !== undefined) {
    return { is: 'unreadable', why: { code: 'is-invalid', values: { field: JSON.stringify(invalid) } } }
  }
  if (is === 'row') {
    const row = fields as unknown as ExportRow
    const expected = toMerkleLeaf(row.salt ? { ...row.content, metadata: { ...row.content.metadata, salt: row.salt } } : row.content)
    return { is, row, content: expected.content, flaw: findRowFlaw(row, expected, text) }
  }
  if (!matchesStringified(fields, text)) {
    return { is: 'unreadable', why: { code: 'is-unusual' } }
  }
  return is === 'head' ? { is, head: fields as unknown as ExportHeader } : { is, end: fields as unknown as ExportFooter }
}

/** Returns undefined for an event that has no effect on any room. Content that has not been verified yet may have any shape. */
export const parseRoomEvent = (content: ExportRow['content']): RoomEvent | undefined => {
  const { stream } = content
  const isValid = stream.startsWith(roomStreamPrefix) && findRoomEventDefect(parseRoomStreamName(stream), content) === undefined
  return isValid ? (content as unknown as RoomEvent) : undefined
}

/** Returns the event if it is a fact, a seat event, or a presence event that the ledger would use. */
export const parseReportedEvent = (content: ExportRow['content']): Pick<RoomEvent, 'metadata'> | undefined => {
  const { stream, type } = content
  if (stream.startsWith(onAirStreamPrefix)) {
    const isValid = isOnAirEventType(type) && findOnAirEventDefect(parseOnAirStreamName(stream), content) === undefined
    return isValid ? (content as unknown as RoomEvent) : undefined
  }
  const event = parseRoomEvent(content)
  return event && isFact(event) ? event : undefined
}

const linePrefixes = ['{"roomLedgerExport":', '{"leaf":', '{"checkpoint":']

/** Returns true if the line starts like a line of an export, even if it is cut off within the first few characters. */
export const looksLikeExportLine = (bytes: Uint8Array): boolean => {
  const text = String.fromCharCode(...bytes.subarray(0, 20))
  return text !== '' && linePrefixes.some((prefix) => text.startsWith(prefix) || prefix.startsWith(text))
}

/** @param expected The leaf computed from this row's content and salt. */
const findRowFlaw = (row: ExportRow, expected: MerkleLeaf, text: string): VerifierMessageCode | undefined => {
  const { leaf, salt, erasure, content, index, proof } = row
  if (text === formatExportRow({ ...expected, index, proof })) {
    return undefined
  }
  const expectedSalt = expected.erasure === undefined ? expected.salt : undefined
  if (expected.leaf !== leaf || expected.erasure !== erasure || expectedSalt !== salt) {
    return 'content-altered'
  }
  return expected.content === toCanonicalJson(content) && matchesStringified(row, text) ? undefined : 'spelling-altered'
}

const matchesStringified = (fields: object, text: string): boolean => {
  try {
    return JSON.stringify(fields) === text
  } catch {
    // The value is nested too deeply for JSON.stringify.
    return false
  }
}

type Fields = Readonly<Record<string, unknown>>

type Check = (value: unknown) => boolean
type Checks<Shape = Fields> = { readonly [Name in keyof Required<Shape>]: Check }

/** Returns the name of the first field that is missing, is unknown, or has the wrong type. */
const findInvalidField = (fields: Fields, checks: Checks): string | undefined =>
  [...Object.keys(checks), ...Object.keys(fields)].find((name) => !Object.hasOwn(checks, name) || !checks[name]!(fields[name]))

export const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null && !Array.isArray(value)
/** Arrays are accepted because other programs can store an array as an event's data or metadata. */
const isObjectOrArray: Check = (value) => typeof value === 'object' && value !== null
const isString: Check = (value) => typeof value === 'string'
const isCount: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0
const isBoolean: Check = (value) => typeof value === 'boolean'
const optional = (check: Check) => (value: unknown) => value === undefined || check(value)
const optionalString = optional(isString)
const isStrings: Check = (value) => Array.isArray(value) && value.every(isString)
const optionalStrings = optional(isStrings)

const filterFields: Checks<ExportFilter> = {
  roomId: optionalString,
  account: optionalString,
  subject: optionalString,
  owner: optionalString,
  life: optional(isCount),
  from: optionalString,
  to: optionalString,
  types: optionalStrings,
}
const eventFields: Checks<Omit<ExportRow['content'], 'foreign'>> = {
  id: isString,
  stream: isString,
  revision: isCount,
  type: isString,
  data: isObjectOrArray,
  metadata: isObjectOrArray,
}
const headFields: Checks<ExportHeader> = {
  roomLedgerExport: isCount,
  filtered: isBoolean,
  filter: (value) => isObject(value) && findInvalidField(value, filterFields) === undefined,
  size: optional(isCount),
  origin: optionalString,
  sealed: optional(isBoolean),
  notes: optionalStrings,
  consistentWith: optional((value) => isObject(value) && findInvalidField(value, { size: isCount, proof: isStrings }) === undefined),
  missingEvents: optional(isMissingEventList),
}
const rowFields: Checks<ExportRow> = {
  leaf: isString,
  salt: optionalString,
  erasure: optionalString,
  content: (value) => isObject(value) && findInvalidField(value, eventFields) === undefined,
  index: optional(isCount),
  proof: optionalStrings,
}
const endFields: Checks<ExportFooter> = { checkpoint: isString, events: isCount, leaves: optionalString, seal: optionalString }
