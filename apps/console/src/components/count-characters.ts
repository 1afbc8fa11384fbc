/** Counts characters as the API does: one for each code point, except for a selector that follows a character, as in the emoji ❤️. */
export const countCharacters = (text: string): number => text.match(/[^\uFE0E\uFE0F][\uFE0E\uFE0F]|./gsu)?.length ?? 0
