/**
 * Matches characters that a terminal interprets or hides: control characters other than the line feed, format characters such as
 * bidirectional overrides, line and paragraph separators, and lone surrogates.
 */
const unsafeCharacters = /[^\P{Cc}\n]|[\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu

const escapeCodeUnits = (text: string): string =>
  Array.from({ length: text.length }, (_, index) => `\\u${text.charCodeAt(index).toString(16).padStart(4, '0')}`).join('')

/** Makes untrusted text safe to print to a terminal, using escapes such as `\u202e`. Escaped JSON still parses to the same value. */
export const escapeControlCharacters = (text: string): string => text.replace(unsafeCharacters, escapeCodeUnits)
