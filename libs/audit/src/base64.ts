import { decodeBase64, toBase64, type Bytes } from '#audit/crypto'

/**
 * Decodes only canonical base64 (RFC 4648 §4): padded, without line breaks, and with no stray trailing bits. A lenient decoder maps
 * different strings to the same bytes, so a character could be changed without detection.
 */
export const decodeStrictBase64 = (text: string): Bytes | undefined => {
  const bytes = decodeBase64(text)
  return bytes && toBase64(bytes) === text ? bytes : undefined
}
