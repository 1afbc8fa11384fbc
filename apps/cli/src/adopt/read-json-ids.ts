import { UserError } from '../run-command.js'
import { isAmbiguousIdHeader, isRoomIdHeader, type IdCandidate } from './id-candidate.js'

const commentLine = /^[ \t]*(#|\/\/).*$/gm
/**
 * Detects the start of a JSON document. An opening bracket alone is not enough, because a room ID such as `[vip]1` also starts with a
 * bracket.
 */
const jsonStart = /^(\[[ \t]*(["'{\]\r\n]|-?\d+\s*(,|\]$))|\{[ \t]*["\r\n])/

/**
 * Reads room IDs from JSON: an array of IDs or of objects with a room ID, an API response that wraps such an array, or one object per line.
 * @returns undefined if the text is not meant to be JSON
 * @throws UserError if the JSON is invalid or an item has no room ID
 */
export const readJsonIds = (text: string, file: string): readonly IdCandidate[] | undefined => {
  const json = text.replace(commentLine, '').trim()
  if (!jsonStart.test(json)) {
    return undefined
  }
  const lines = json.split(/[\r\n]+/).filter((line) => line.trim() !== '')
  const document = parseJson(json) ?? parseJson(`[${lines.join(',')}]`)
  if (document === undefined) {
    throw new UserError(`${file} looks like JSON but is not valid, so nothing was adopted. Fix it, or write one room ID per line.`)
  }
  return listItems(document).map((item, index) => {
    const id = findId(item)
    if (id === undefined) {
      throw new UserError(`${file}, item ${index + 1} is neither a room ID nor an object with a roomId, so nothing was adopted.`)
    }
    return { location: `item ${index + 1}`, id }
  })
}

/** Parses JSON and preserves the original text of each number, so that a long numeric ID does not lose digits. */
const parseJson = (json: string): unknown => {
  try {
    return JSON.parse(json, (_key, value: unknown, context?: { readonly source: string }) =>
      typeof value === 'number' ? context?.source : value,
    )
  } catch {
    return undefined
  }
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null

/**
 * Flattens parsed JSON into a list of items. An object is treated as a wrapper around the list if it has no room ID and contains exactly
 * one array or object.
 */
const listItems = (value: unknown): readonly unknown[] => {
  if (Array.isArray(value)) {
    return value.flatMap((item: unknown) => (Array.isArray(item) && item.some((cell) => !isObject(cell)) ? [item] : listItems(item)))
  }
  if (!isObject(value) || findId(value) !== undefined) {
    return [value]
  }
  const children = Object.values(value).filter(isObject)
  return children.length === 1 ? listItems(children[0]) : [value]
}

const findId = (item: unknown): string | undefined => {
  const fields = isObject(item) ? Object.entries(item) : []
  const [, id = item] =
    fields.find(([name]) => isRoomIdHeader(name)) ?? fields.find(([name, value]) => isAmbiguousIdHeader(name) && !isObject(value)) ?? []
  return typeof id === 'string' && id !== '' ? id : undefined
}
