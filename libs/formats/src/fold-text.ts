/**
 * Normalizes text so that a search ignores case, accents, and repeated spaces. It uses uppercase, because each character is then converted
 * on its own, so a substring still matches afterward. This is not true of lowercase, in which the form of the Greek sigma depends on its
 * position in the word.
 */
export const foldText = (text: string): string =>
  text
    .normalize('NFD')
    .replaceAll(/[\u0300-\u036F]/g, '')
    .normalize('NFC')
    .replaceAll(/\s+/g, ' ')
    .toUpperCase()
