import { isUtf8 } from 'node:buffer'
import { scanJson } from '#formats'

/**
 * Parsed vendor JSON. A number that JavaScript cannot represent, such as an integer beyond 2^53 or 1e400, is kept as its source
 * string.
 */
export type VendorJson = null | boolean | number | string | readonly VendorJson[] | VendorObject
export type VendorObject = { readonly [key: string]: VendorJson }

/** Valid JSON in a shape that the vendor never sends. It can be stored but not interpreted. */
export interface UnsupportedJson {
  readonly ok: false
  readonly isJson: true
  readonly problem: string
  /** The parsed value. Absent if the JSON has duplicate keys or is nested too deeply. */
  readonly value?: VendorJson
}
export interface InvalidJson {
  readonly ok: false
  readonly isJson: false
  readonly problem: 'not valid UTF-8' | 'empty' | 'not JSON'
}
export type ParsedVendorJson = { readonly ok: true; readonly value: VendorObject } | UnsupportedJson | InvalidJson

/** The nesting limit. It exceeds anything that the vendor sends, but is low enough to keep recursive processing safe. */
const maxDepth = 64

/**
 * Parses a vendor body without losing precision: the number `144115216631667826` keeps every digit. Errors are returned, not thrown.
 *
 * Returns `InvalidJson` for invalid UTF-8 or invalid JSON. A byte order mark is allowed. Returns `UnsupportedJson` if the top level is
 * not an object, if the nesting is deeper than 64, or if an object has a duplicate key, which two parsers could read differently.
 * `__proto__` is treated like any other key.
 */
export const parseVendorJson = (body: string | Uint8Array): ParsedVendorJson => {
  const decoded = typeof body === 'string' ? body : decodeUtf8(body)
  if (decoded === undefined) {
    return toInvalidJson('not valid UTF-8')
  }
  const text = decoded.startsWith('\uFEFF') ? decoded.slice(1) : decoded
  const parsed = parse(text)
  if (parsed === undefined) {
    return toInvalidJson(text.trim() === '' ? 'empty' : 'not JSON')
  }
  if (isDeeperThan(parsed, maxDepth)) {
    return { ok: false, isJson: true, problem: `nested deeper than ${maxDepth}` }
  }
  const value = mayLoseDigits.test(text) ? parse(text, keepDigits)! : parsed
  // If serializing the value reproduces the text, there are no duplicate keys. This lets most bodies skip the slower member count.
  if (JSON.stringify(value) !== text && countMembers(value) !== countMembersInText(text)) {
    return { ok: false, isJson: true, problem: 'a key comes twice' }
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return { ok: false, isJson: true, problem: 'not a JSON object', value }
  }
  return { ok: true, value: value as VendorObject }
}

/** Decodes UTF-8 and keeps any byte order mark. Returns undefined if the bytes are not valid UTF-8. */
export const decodeUtf8 = (bytes: Uint8Array): string | undefined =>
  isUtf8(bytes) ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString() : undefined

const toInvalidJson = (problem: InvalidJson['problem']): InvalidJson => ({ ok: false, isJson: false, problem })

type Reviver = (key: string, value: VendorJson, context: { readonly source?: string }) => VendorJson

/** Parses JSON, or returns undefined if the text is not valid JSON. */
const parse = (text: string, reviver?: Reviver): VendorJson | undefined => {
  try {
    // TypeScript's types do not include the reviver's third argument yet.
    return JSON.parse(text, reviver as Parameters<typeof JSON.parse>[1]) as VendorJson
  } catch {
    return undefined
  }
}

/** Matches a number with more than 15 digits or an exponent. A false match inside a string is harmless and only slows parsing. */
const mayLoseDigits = /(?:^|[[:,])\s*-?\d(?:\d{15}|[\d.]*[eE])/

const keepDigits: Reviver = (_key, value, { source = '' }) => {
  if (typeof value !== 'number') {
    return value
  }
  return Number.isFinite(value) && (Number.isSafeInteger(value) || !/^-?\d+$/.test(source)) ? value : source
}

const isDeeperThan = (value: VendorJson, levels: number): boolean =>
  typeof value === 'object' && value !== null && (levels === 0 || Object.values(value).some((item) => isDeeperThan(item, levels - 1)))

/** Counts the object members in JSON text, including duplicates. */
const countMembersInText = (text: string): number => {
  let members = 0
  scanJson(text, (char) => {
    if (char === ':') {
      members += 1
    }
  })
  return members
}

/** Counts the object members in a parsed value. If the source text had duplicate keys, the result is lower than `countMembersInText`. */
const countMembers = (value: VendorJson): number => {
  if (typeof value !== 'object' || value === null) {
    return 0
  }
  const nestedCount = Object.values(value).reduce<number>((sum, item) => sum + countMembers(item), 0)
  return Array.isArray(value) ? nestedCount : nestedCount + Object.keys(value).length
}
