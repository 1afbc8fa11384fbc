/**
 * Returns the first sentence of an English or Chinese text.
 * @param names The IDs in the text. A period inside an ID, as in `J. Smith`, does not end the sentence.
 */
export const findFirstSentence = (text: string, names: readonly string[]): string => {
  const masked = names.reduce((result, name) => result.replaceAll(name, '_'.repeat(name.length)), text)
  const end = masked.search(/\.(?= |$)|。/)
  return end < 0 ? text : text.slice(0, end + 1)
}
