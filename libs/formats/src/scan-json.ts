/**
 * Calls `visit` for each bracket, brace, comma, and colon outside of strings, in order. The text between two such characters is a key, a
 * primitive value, or whitespace.
 *
 * @param text Valid JSON. For invalid JSON, the results are meaningless, but the scan still terminates.
 * @param visit Receives the character, its index, and its nesting depth. The outermost brackets and their direct contents have depth 1.
 */
export const scanJson = (text: string, visit: (char: string, index: number, depth: number) => void): void => {
  let depth = 0
  for (let index = 0; index < text.length; index += 1) {
    const char = text[index]!
    switch (char) {
      case '"':
        index = findClosingQuote(text, index)
        break
      case '{':
      case '[':
        depth += 1
        visit(char, index, depth)
        break
      case '}':
      case ']':
        visit(char, index, depth)
        depth -= 1
        break
      case ',':
      case ':':
        visit(char, index, depth)
    }
  }
}

/** Returns the index of the quote that closes the string at `start`, or the length of the text if the string is unterminated. */
const findClosingQuote = (text: string, start: number): number => {
  let end = text.indexOf('"', start + 1)
  while (isEscaped(text, end)) {
    end = text.indexOf('"', end + 1)
  }
  return end < 0 ? text.length : end
}

const isEscaped = (text: string, index: number): boolean => {
  let backslashes = 0
  while (text[index - 1 - backslashes] === '\\') {
    backslashes += 1
  }
  return backslashes % 2 === 1
}
