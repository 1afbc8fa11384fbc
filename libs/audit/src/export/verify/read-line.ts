import { textOf } from '#audit/crypto'
import { canonicalJson, leafOf, type Leaf } from '#audit/verify'
import { tryParse } from '#formats'
import type { ExportFilter } from '../filter.js'
import { rowLine, type ExportEnd, type ExportHead, type ExportRow } from '../format.js'
import type { Code, Sentence } from './words.js'

export type ReadLine =
  | { readonly is: 'head'; readonly head: ExportHead }
  /** `content`: as canonical JSON. `flaw`: how the line differs from what the ledger writes for this event. */
  | { readonly is: 'row'; readonly row: ExportRow; readonly content: string; readonly flaw: Code | undefined }
  | { readonly is: 'end'; readonly end: ExportEnd }
  | { readonly is: 'unreadable'; readonly why: Sentence }

/**
 * Reads a line. It must be spelled as the ledger spells it, or as a program does that has parsed and written the JSON
 * again: otherwise a byte could be altered without altering what the line says.
 */
export const readLine = (bytes: Uint8Array): ReadLine => {
  const text = textOf(bytes) ?? ''
  const fields = tryParse(text)
  if (!isObject(fields)) return { is: 'unreadable', why: { code: 'is-no-json' } }
  const is = 'roomLedgerExport' in fields ? 'head' : 'checkpoint' in fields ? 'end' : 'row'
  const invalid = invalidFieldOf(fields, { head: headFields, row: rowFields, end: endFields }[is])
  if (invalid !== undefined) return { is: 'unreadable', why: { code: 'is-invalid', values: { field: JSON.stringify(invalid) } } }
  if (is === 'row') {
    const row = fields as unknown as ExportRow
    const written = leafOf({ ...row.content, metadata: { ...row.content.metadata, ...(row.salt && { salt: row.salt }) } })
    return { is, row, content: written.content, flaw: flawOf(row, written, text) }
  }
  if (!isRewritten(fields, text)) return { is: 'unreadable', why: { code: 'is-unusual' } }
  return is === 'head' ? { is, head: fields as unknown as ExportHead } : { is, end: fields as unknown as ExportEnd }
}

const beginnings = ['{"roomLedgerExport":', '{"leaf":', '{"checkpoint":']

/** True if a line begins as those of an export do, even if it is cut off within that beginning. */
export const isLikeLine = (bytes: Uint8Array): boolean => {
  const text = String.fromCharCode(...bytes.subarray(0, 20))
  return text !== '' && beginnings.some((beginning) => text.startsWith(beginning) || beginning.startsWith(text))
}

/** @param written what the ledger writes for the content and salt of this row */
const flawOf = (row: ExportRow, written: Leaf, text: string): Code | undefined => {
  const { leaf, salt, erasure, content, index, proof } = row
  if (text === rowLine({ ...written, index, proof })) return undefined
  const saltWritten = written.erasure === undefined ? written.salt : undefined
  if (written.leaf !== leaf || written.erasure !== erasure || saltWritten !== salt) return 'content-altered'
  return written.content === canonicalJson(content) && isRewritten(row, text) ? undefined : 'spelling-altered'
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

const isText = (value: unknown): boolean => typeof value === 'string'
export const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null && !Array.isArray(value)

const kinds = {
  text: isText,
  texts: (value: unknown) => Array.isArray(value) && value.every(isText),
  count: (value: unknown) => Number.isSafeInteger(value) && (value as number) >= 0,
  truth: (value: unknown) => typeof value === 'boolean',
  object: isObject,
  filter: (value: unknown) => isObject(value) && invalidFieldOf(value, filter) === undefined,
  event: (value: unknown) => isObject(value) && invalidFieldOf(value, event) === undefined,
}
/** The kind of each field; `?`: it may be missing. */
type Kinds<Line> = { readonly [Name in keyof Required<Line>]: keyof typeof kinds | `${keyof typeof kinds}?` }

const filter: Kinds<ExportFilter> = { roomId: 'text?', account: 'text?', from: 'text?', to: 'text?', types: 'texts?' }
const event: Kinds<ExportRow['content']> = {
  id: 'text',
  stream: 'text',
  revision: 'count',
  type: 'text',
  data: 'object',
  metadata: 'object',
}
const headFields: Kinds<ExportHead> = {
  roomLedgerExport: 'count',
  filtered: 'truth',
  filter: 'filter',
  size: 'count?',
  origin: 'text?',
  sealed: 'truth?',
  notes: 'texts?',
}
const rowFields: Kinds<ExportRow> = {
  leaf: 'text',
  salt: 'text?',
  erasure: 'text?',
  content: 'event',
  index: 'count?',
  proof: 'texts?',
}
const endFields: Kinds<ExportEnd> = { checkpoint: 'text', events: 'count', leaves: 'text?', seal: 'text?' }

/** The name of the first field that is missing, unknown or of another kind. */
const invalidFieldOf = (fields: Fields, expected: Readonly<Record<string, string>>): string | undefined =>
  [...Object.keys(expected), ...Object.keys(fields)].find((name) => {
    if (!Object.hasOwn(expected, name)) return true
    const [kind, isOptional] = [expected[name]!.replace('?', '') as keyof typeof kinds, expected[name]!.endsWith('?')]
    return !(isOptional && fields[name] === undefined) && !kinds[kind](fields[name])
  })
