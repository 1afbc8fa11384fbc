import { decodeBase64, toBase64, type Bytes } from '#audit/crypto'

/**
 * Reads base64 as RFC 4648 §4 writes it, and nothing else: padded, no line breaks, no bits left over. A lenient decoder
 * would take two texts for the same bytes, and so let a character be altered unseen.
 */
export const decodeStrictBase64 = (text: string): Bytes | undefined => {
  const bytes = decodeBase64(text)
  return bytes && toBase64(bytes) === text ? bytes : undefined
}
