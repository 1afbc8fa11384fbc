/**
 * Walks through a JSON text and names each bracket, comma and colon outside of quotes, in their order. What lies between two of
 * them is a key, a plain value or white space, as it is written.
 *
 * @param text valid JSON; of anything else the calls mean nothing, but it ends.
 * @param visit called with the character, its index, and how deep it stands: 1 for the outermost brackets and what is between them.
 */
export const scanJson = (text: string, visit: (char: string, at: number, level: number) => void): void => {
  let level = 0
  for (let at = 0; at < text.length; at += 1) {
    const char = text[at]!
    switch (char) {
      case '"':
        at = endOfText(text, at)
        break
      case '{':
      case '[':
        level += 1
        visit(char, at, level)
        break
      case '}':
      case ']':
        visit(char, at, level)
        level -= 1
        break
      case ',':
      case ':':
        visit(char, at, level)
    }
  }
}

/** Index of the quote that closes the text which begins there. */
const endOfText = (text: string, start: number): number => {
  let end = text.indexOf('"', start + 1)
  while (isEscaped(text, end)) {
    end = text.indexOf('"', end + 1)
  }
  return end < 0 ? text.length : end
}

const isEscaped = (text: string, at: number): boolean => {
  let slashes = 0
  while (text[at - 1 - slashes] === '\\') {
    slashes += 1
  }
  return slashes % 2 === 1
}
