import { scanJson } from './scan-json.js'

/**
 * Returns each top-level key of a JSON object with the source text of its value. Unlike `JSON.parse`, this preserves duplicate keys and
 * every digit of a long number.
 * @param text A valid JSON object.
 */
export const readRawJsonMembers = (text: string): readonly (readonly [name: string, value: string])[] => {
  const members: (readonly [string, string])[] = []
  let name: string | undefined
  let tokenStart = 0
  scanJson(text, (char, index, depth) => {
    if (depth !== 1) {
      return
    }
    const token = text.slice(tokenStart, index).trim()
    if (char === ':') {
      name = JSON.parse(token) as string
    } else if (name !== undefined) {
      members.push([name, token])
      name = undefined
    }
    tokenStart = index + 1
  })
  return members
}
