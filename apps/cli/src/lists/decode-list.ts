import { isUtf8 } from 'node:buffer'
import { getBOMEncoding, legacyHookDecode, normalizeEncoding } from '@exodus/bytes/encoding-browser.js'
import { findEncodingProblem } from '#formats'
import { UserError } from '../common/run-command.js'

export interface DecodedList {
  readonly text: string
  /** What to do about a list that has unreadable text, if this one has any. */
  readonly encodingHint: string | undefined
  /** Says why an ID is not what its author wrote, as the rest of a sentence about it. */
  readonly findMisreading: (id: string) => string | undefined
}

const remedy = 'Pass --encoding NAME, such as gbk for a Chinese spreadsheet, or save the file as "CSV UTF-8"'
const mixedEncodings =
  'has another encoding than the file, which is UTF-16. Retype it, and save the file as UTF-8. --encoding cannot read a mix'

/** True for a character that UTF-16 makes of two bytes of ASCII text. */
const isAsciiPair = (character: string): boolean => /^[\t\n\r -~]{2}$/.test(Buffer.from(character, 'utf16le').toString('latin1'))

/** True for a character outside the Latin alphabets whose two bytes in UTF-8 are also a common Chinese character in GBK. */
const isAlsoGbk = (character: string): boolean => /[\u0250-\u07FF]/.test(character) && (character.charCodeAt(0) & 0x3f) > 0x20

/**
 * Decodes a list by its byte order mark, or else as `--encoding` says, or else as UTF-8.
 * @throws UserError
 */
export const decodeList = (bytes: Buffer, file: string, encodingOption: string | undefined): DecodedList => {
  const requested = normalizeEncoding(encodingOption ?? 'utf-8')
  if (requested === null || requested === 'replacement') {
    throw new UserError(`--encoding must be a name such as gbk, big5, windows-1252, or utf-16le, but is "${encodingOption}".`)
  }
  const declared = getBOMEncoding(bytes)
  const encoding = declared ?? requested
  const text = legacyHookDecode(bytes, encoding)
  if (text.includes('\0')) {
    throw new UserError(`${file} ${findEncodingProblem(text)}. If all of it is UTF-16, --encoding utf-16le or utf-16be reads it too.`)
  }
  const isUtf16 = encoding.startsWith('utf-16')
  const isValidUtf8 = isUtf8(bytes)
  const isValidInBoth = encoding !== 'utf-8' && isValidUtf8 && (bytes.toString().match(/\P{ASCII}/gu) ?? []).every(isAlsoGbk)
  // A line that a shell has appended is one more "line" to the decoder, and can hide in any cell of it.
  const lastLine = text.slice(Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r')) + 1)
  const endsWithPlainNewline = bytes.at(-1) === 0x0a && lastLine !== ''
  if (isUtf16 && (endsWithPlainNewline || bytes.length % 2 === 1)) {
    throw new UserError(`The last line of ${file} ${mixedEncodings}.`)
  }

  const findMisreading = (id: string): string | undefined => {
    const characters = id.match(/\P{ASCII}/gu) ?? []
    if (characters.length === 0) {
      return undefined
    }
    if (isUtf16) {
      const isAppended = characters.every(isAsciiPair) && (lastLine.includes(id) || /[\u0A00-\u0A7F]/.test(id))
      return isAppended || id.includes('\uFFFD') ? mixedEncodings : undefined
    }
    if (id.includes('\uFFFD') || (encoding === 'utf-8' && !isValidUtf8)) {
      return `is not valid ${encoding.toUpperCase()}. ${remedy}`
    }
    if (encoding !== 'utf-8' && isValidUtf8 && !isValidInBoth) {
      return 'is in a file that is valid UTF-8. Leave out --encoding, or save the file as "CSV UTF-8"'
    }
    const isAmbiguous = !declared && encodingOption === undefined && characters.every(isAlsoGbk)
    return isAmbiguous ? 'could be UTF-8 or GBK. Pass --encoding utf-8 or --encoding gbk' : undefined
  }
  const hasUnreadableText = encoding === 'utf-8' ? !isValidUtf8 : text.includes('\uFFFD')
  return {
    text,
    findMisreading,
    encodingHint: hasUnreadableText ? `The file is not valid ${encoding.toUpperCase()}. ${remedy}.` : undefined,
  }
}
