/**
 * Characters that a terminal obeys, or does not show: control characters but the line feed, changes of direction and all else that only
 * formats, line separators, halves of surrogate pairs.
 */
const unseen = /[^\P{Cc}\n]|[\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu

const escapeUnits = (text: string): string =>
  Array.from({ length: text.length }, (_, at) => `\\u${text.charCodeAt(at).toString(16).padStart(4, '0')}`).join('')

/** A text that may hold anything, as it may reach a terminal: `\u202e` in place of the character, which JSON reads as the same. */
export const escapeControlCharacters = (text: string): string => text.replace(unseen, escapeUnits)
