import { scanJson } from './scan-json.js'

/**
 * Names and the texts of their values, as they are written: parsed, a number may lose digits, and a key that comes twice would not
 * show.
 * @param text valid JSON of an object
 */
export const readRawJsonMembers = (text: string): readonly (readonly [name: string, value: string])[] => {
  const members: (readonly [string, string])[] = []
  let name: string | undefined
  let from = 0
  scanJson(text, (char, at, level) => {
    if (level !== 1) {
      return
    }
    const part = text.slice(from, at).trim()
    if (char === ':') {
      name = JSON.parse(part) as string
    } else if (name !== undefined) {
      members.push([name, part])
    }
    if (char !== ':') {
      name = undefined
    }
    from = at + 1
  })
  return members
}
