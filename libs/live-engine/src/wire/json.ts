import { isUtf8 } from 'node:buffer'
import { scanJson } from '#formats'

/** JSON of the vendor. A number that a number of ours would round beyond use (an integer beyond 2^53, 1e400) is the text of its digits. */
export type VendorJson = null | boolean | number | string | readonly VendorJson[] | VendorObject
export type VendorObject = { readonly [key: string]: VendorJson }

/** JSON that no body of the vendor is: it can be kept, not read. */
export interface UnsupportedJson {
  readonly ok: false
  readonly isJson: true
  readonly problem: string
  /** Absent where it can be read in more than one way. */
  readonly value?: VendorJson
}
export interface InvalidJson {
  readonly ok: false
  readonly isJson: false
  readonly problem: 'not valid UTF-8' | 'empty' | 'not JSON'
}
export type ParsedVendorJson = { readonly ok: true; readonly value: VendorObject } | UnsupportedJson | InvalidJson

/** Deeper than anything the vendor sends, and shallow enough for whatever walks through it later. */
const deepest = 64

/**
 * Parses a body of the vendor without losing anything: a bare `144115216631667826` stays itself.
 *
 * Refused, as a value: what is not valid UTF-8 (a byte order mark is tolerated) or not JSON; and, as odd, a top level that is no
 * object, nesting deeper than 64, and a key that comes twice in one object, since two readers would read two things.
 * `__proto__` is a key like any other.
 */
export const parseVendorJson = (body: string | Uint8Array): ParsedVendorJson => {
  const decoded = typeof body === 'string' ? body : decodeUtf8(body)
  if (decoded === undefined) {
    return notJson('not valid UTF-8')
  }
  const text = decoded.startsWith('\uFEFF') ? decoded.slice(1) : decoded
  const parsed = parse(text)
  if (parsed === undefined) {
    return notJson(text.trim() === '' ? 'empty' : 'not JSON')
  }
  if (isDeeper(parsed, deepest)) {
    return { ok: false, isJson: true, problem: `nested deeper than ${deepest}` }
  }
  const value = mayLoseDigits.test(text) ? parse(text, keepDigits)! : parsed
  // A text that is the same when written again has lost nothing: most bodies need no closer look.
  if (JSON.stringify(value) !== text && countMembers(value) !== membersIn(text)) {
    return { ok: false, isJson: true, problem: 'a key comes twice' }
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return { ok: false, isJson: true, problem: 'not a JSON object', value }
  }
  return { ok: true, value: value as VendorObject }
}

/** The text of these bytes, a byte order mark included; undefined where they are not valid UTF-8. */
export const decodeUtf8 = (bytes: Uint8Array): string | undefined =>
  isUtf8(bytes) ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString() : undefined

const notJson = (problem: InvalidJson['problem']): InvalidJson => ({ ok: false, isJson: false, problem })

type Reviver = (key: string, value: VendorJson, context: { readonly source?: string }) => VendorJson

/** @returns undefined for what is not JSON */
const parse = (text: string, reviver?: Reviver): VendorJson | undefined => {
  try {
    // TypeScript does not know the third argument of a reviver yet.
    return JSON.parse(text, reviver as Parameters<typeof JSON.parse>[1]) as VendorJson
  } catch {
    return undefined
  }
}

/** A number of more than 15 digits, or with an exponent. May find one within a text, which only costs time. */
const mayLoseDigits = /(?:^|[[:,])\s*-?\d(?:\d{15}|[\d.]*[eE])/

const keepDigits: Reviver = (_key, value, { source = '' }) => {
  if (typeof value !== 'number') {
    return value
  }
  return Number.isFinite(value) && (Number.isSafeInteger(value) || !/^-?\d+$/.test(source)) ? value : source
}

const isDeeper = (value: VendorJson, levels: number): boolean =>
  typeof value === 'object' && value !== null && (levels === 0 || Object.values(value).some((item) => isDeeper(item, levels - 1)))

/** The members written in all objects. */
const membersIn = (text: string): number => {
  let members = 0
  scanJson(text, (char) => {
    if (char === ':') {
      members += 1
    }
  })
  return members
}

/** Fewer than were written where a key comes twice. */
const countMembers = (value: VendorJson): number => {
  if (typeof value !== 'object' || value === null) {
    return 0
  }
  const inside = Object.values(value).reduce<number>((sum, item) => sum + countMembers(item), 0)
  return Array.isArray(value) ? inside : inside + Object.keys(value).length
}
