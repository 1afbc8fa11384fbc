/**
 * Decodes a UTF-8 or UTF-16 text file and removes its byte order mark. Without a byte order mark, the encoding is detected from the first
 * character, which must be ASCII. In UTF-16, an ASCII character contains a zero byte, and the position of that byte reveals the byte order.
 */
export const decodeText = (bytes: Uint8Array): string => {
  const [first, second] = bytes
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) {
    return new TextDecoder('utf-16le').decode(bytes)
  }
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) {
    return new TextDecoder('utf-16be').decode(bytes)
  }
  return new TextDecoder('utf-8').decode(bytes)
}
