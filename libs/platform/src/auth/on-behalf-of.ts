import { isUtf8 } from 'node:buffer'
import { invalidFieldProblem } from '../problems/problem.js'

const maxBytes = 128

/**
 * Reads the name in `On-Behalf-Of`, which may be up to 128 bytes after percent-decoding. Node decodes all header values as Latin-1.
 *
 * Three encodings are accepted, in this order: percent-encoded UTF-8 (which browsers can send for any name), raw UTF-8 (which curl
 * sends), and Latin-1.
 *
 * @returns undefined if the value is invalid.
 */
export const parseOnBehalfOf = (header: string | readonly string[]): string | undefined => {
  const value = String(header)
  const isPercentEncoded = /^[^%]*(%[\da-f]{2}[^%]*)+$/i.test(value)
  const latin1 = isPercentEncoded ? value.replace(/%(..)/g, (_, hex: string) => String.fromCharCode(parseInt(hex, 16))) : value
  const bytes = Buffer.from(latin1, 'latin1')
  // A percent-encoded name must be UTF-8, so it has no Latin-1 fallback.
  const fallback = isPercentEncoded ? '' : value
  const name = (isUtf8(bytes) ? bytes.toString() : fallback).trim()
  const isInvalid = name === '' || bytes.length > maxBytes || /[\p{Cc}\p{Zl}\p{Zp}]/u.test(name)
  return isInvalid ? undefined : name
}

/** @throws Problem 400 if `parseOnBehalfOf` finds no valid name. */
export const readOnBehalfOf = (header: string | readonly string[]): string => {
  const name = parseOnBehalfOf(header)
  if (name === undefined) {
    throw invalidFieldProblem('On-Behalf-Of', `must be 1 to ${maxBytes} bytes of printable UTF-8 (optionally percent-encoded) or Latin-1`)
  }
  return name
}
