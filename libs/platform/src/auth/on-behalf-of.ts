import { isUtf8 } from 'node:buffer'
import { invalidFieldProblem } from '../problems/problem.js'

const maxBytes = 128
const rule = `must be 1 to ${maxBytes} bytes of printable UTF-8 (percent-encoded or not) or Latin-1`

/**
 * Reads the name in `On-Behalf-Of`: percent-encoded UTF-8, which any browser can send for any name; UTF-8 as it is, as curl
 * sends it; else Latin-1. Node hands every header value over as Latin-1. At most 128 bytes, of an encoded name when decoded.
 * @throws Problem 400
 */
export const readOnBehalfOf = (header: string | readonly string[]): string => {
  const sent = String(header)
  const isEncoded = /^[^%]*(%[\da-f]{2}[^%]*)+$/i.test(sent)
  const bytes = Buffer.from(isEncoded ? sent.replace(/%(..)/g, (_, hex: string) => String.fromCharCode(parseInt(hex, 16))) : sent, 'latin1')
  const name = (isUtf8(bytes) ? bytes.toString() : isEncoded ? '' : sent).trim()
  if (name === '' || bytes.length > maxBytes || /[\p{Cc}\p{Zl}\p{Zp}]/u.test(name)) {
    throw invalidFieldProblem('On-Behalf-Of', rule)
  }
  return name
}
