/** Returns false for control characters and lone surrogates, which cannot safely be logged, sent in a header, or stored as UTF-8. */
export const isSingleLine = (text: string): boolean => text.isWellFormed() && !/\p{Cc}/u.test(text)
