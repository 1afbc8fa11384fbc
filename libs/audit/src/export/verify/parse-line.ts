import { decodeUtf8 } from '#audit/crypto'
import { toCanonicalJson, toMerkleLeaf, type MerkleLeaf } from '#audit/verify'
import { tryParseJson } from '#formats'
import type { ExportFilter } from '../filter.js'
import { formatExportRow, type ExportFooter, type ExportHeader, type ExportRow } from '../format.js'
import type { VerifierMessageCode, VerifierMessage } from './messages.js'

export type ParsedExportLine =
  | { readonly is: 'head'; readonly head: ExportHeader }
  /** `content`: as canonical JSON. `flaw`: how the line differs from what the ledger writes for this event. */
  | { readonly is: 'row'; readonly row: ExportRow; readonly content: string; readonly flaw: VerifierMessageCode | undefined }
  | { readonly is: 'end'; readonly end: ExportFooter }
  | { readonly is: 'unreadable'; readonly why: VerifierMessage }

/**
 * Reads a line. It must be spelled as the ledger spells it, or as a program does that has parsed and written the JSON
 * again: otherwise a byte could be altered without altering what the line says.
 */
export const parseExportLine = (bytes: Uint8Array): ParsedExportLine => {
  const text = decodeUtf8(bytes) ?? ''
  const fields = tryParseJson(text)
  if (!isObject(fields)) {
    return { is: 'unreadable', why: { code: 'is-no-json' } }
  }
  const is = 'roomLedgerExport' in fields ? 'head' : 'checkpoint' in fields ? 'end' : 'row'
  const invalid = invalidFieldOf(fields, { head: headFields, row: rowFields, end: endFields }[is])
  if (invalid !== undefined) {
    return { is: 'unreadable', why: { code: 'is-invalid', values: { field: JSON.stringify(invalid) } } }
  }
  if (is === 'row') {
    const row = fields as unknown as ExportRow
    const written = toMerkleLeaf({ ...row.content, metadata: { ...row.content.metadata, ...(row.salt && { salt: row.salt }) } })
    return { is, row, content: written.content, flaw: flawOf(row, written, text) }
  }
  if (!isRewritten(fields, text)) {
    return { is: 'unreadable', why: { code: 'is-unusual' } }
  }
  return is === 'head' ? { is, head: fields as unknown as ExportHeader } : { is, end: fields as unknown as ExportFooter }
}

const beginnings = ['{"roomLedgerExport":', '{"leaf":', '{"checkpoint":']

/** True if a line begins as those of an export do, even if it is cut off within that beginning. */
export const looksLikeExportLine = (bytes: Uint8Array): boolean => {
  const text = String.fromCharCode(...bytes.subarray(0, 20))
  return text !== '' && beginnings.some((beginning) => text.startsWith(beginning) || beginning.startsWith(text))
}

/** @param written what the ledger writes for the content and salt of this row */
const flawOf = (row: ExportRow, written: MerkleLeaf, text: string): VerifierMessageCode | undefined => {
  const { leaf, salt, erasure, content, index, proof } = row
  if (text === formatExportRow({ ...written, index, proof })) {
    return undefined
  }
  const saltWritten = written.erasure === undefined ? written.salt : undefined
  if (written.leaf !== leaf || written.erasure !== erasure || saltWritten !== salt) {
    return 'content-altered'
  }
  return written.content === toCanonicalJson(content) && isRewritten(row, text) ? undefined : 'spelling-altered'
}

const isRewritten = (fields: object, text: string): boolean => {
  try {
    return JSON.stringify(fields) === text
  } catch {
    // Nested too deep for it.
    return false
  }
}

type Fields = Readonly<Record<string, unknown>>

type Check = (value: unknown) => boolean
type Checks<Shape = Fields> = { readonly [Name in keyof Required<Shape>]: Check }

/** The name of the first field that is missing, unknown or of another kind. */
const invalidFieldOf = (fields: Fields, checks: Checks): string | undefined =>
  [...Object.keys(checks), ...Object.keys(fields)].find((name) => !Object.hasOwn(checks, name) || !checks[name]!(fields[name]))

export const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null && !Array.isArray(value)
const isText: Check = (value) => typeof value === 'string'
const isCount: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0
const isFlag: Check = (value) => typeof value === 'boolean'
const optional = (check: Check) => (value: unknown) => value === undefined || check(value)
const optionalText = optional(isText)
const optionalTexts = optional((value) => Array.isArray(value) && value.every(isText))

const filter: Checks<ExportFilter> = {
  roomId: optionalText,
  account: optionalText,
  from: optionalText,
  to: optionalText,
  types: optionalTexts,
}
const event: Checks<ExportRow['content']> = {
  id: isText,
  stream: isText,
  revision: isCount,
  type: isText,
  data: isObject,
  metadata: isObject,
}
const headFields: Checks<ExportHeader> = {
  roomLedgerExport: isCount,
  filtered: isFlag,
  filter: (value) => isObject(value) && invalidFieldOf(value, filter) === undefined,
  size: optional(isCount),
  origin: optionalText,
  sealed: optional(isFlag),
  notes: optionalTexts,
}
const rowFields: Checks<ExportRow> = {
  leaf: isText,
  salt: optionalText,
  erasure: optionalText,
  content: (value) => isObject(value) && invalidFieldOf(value, event) === undefined,
  index: optional(isCount),
  proof: optionalTexts,
}
const endFields: Checks<ExportFooter> = { checkpoint: isText, events: isCount, leaves: optionalText, seal: optionalText }
