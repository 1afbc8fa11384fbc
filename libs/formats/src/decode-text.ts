import { legacyHookDecode } from '@exodus/bytes/encoding-browser.js'

/**
 * Decodes a text file by the Encoding Standard: as UTF-8, unless a byte order mark says UTF-16. The mark is removed. Other encodings leave
 * traces that `findEncodingProblem` reports.
 */
export const decodeText = (bytes: Uint8Array): string => legacyHookDecode(bytes, 'utf-8')

/**
 * Says why decoded text is not what its author wrote, as the rest of a sentence about the file. Pass only the part that is used, because a
 * comment in a Windows code page does no harm.
 */
export const findEncodingProblem = (text: string): string | undefined => {
  if (text.includes('\0')) {
    return 'has zero bytes, like UTF-16 without a byte order mark. Save the file as UTF-8'
  }
  return text.includes('\uFFFD') ? 'is not valid UTF-8. Save the file as UTF-8' : undefined
}
