import { findIdColumn, isIdHeader, UnclearListError, type IdCandidate, type IdKind } from './id-candidate.js'

const commentLine = /^[ \t]*(#|\/\/).*$/gm
/**
 * Detects the start of a JSON document. An opening bracket alone is not enough, because an ID such as `[vip]1` also starts with a
 * bracket.
 */
const jsonStart = /^(\[[ \t]*(["'{\]\r\n]|-?\d+\s*(,|\]$))|\{[ \t]*["\r\n])/

/**
 * Reads IDs from JSON: an array of IDs or of objects with an ID, an API response that wraps such an array, or one object per line.
 * @returns undefined if the text is not meant to be JSON
 * @throws UnclearListError if the JSON is invalid or an item has no ID
 */
export const readJsonIds = (text: string, kind: IdKind): readonly IdCandidate[] | undefined => {
  const json = text.replace(commentLine, '').trim()
  if (!jsonStart.test(json)) {
    return undefined
  }
  const lines = json.split(/[\r\n]+/).filter((line) => line.trim() !== '')
  const document = parseJson(json) ?? parseJson(`[${lines.join(',')}]`)
  if (document === undefined) {
    throw new UnclearListError(`The file looks like JSON but is not valid. Fix it, or write one ${kind.noun} per line.`)
  }
  return listItems(document, kind).map((item, index) => {
    const id = findId(item, kind)
    if (id === undefined) {
      throw new UnclearListError(`JSON item ${index + 1} is neither an ID nor an object with the field "${kind.column ?? kind.noun}".`)
    }
    return { line: index + 1, location: `item ${index + 1}`, id }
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
 * Flattens parsed JSON into a list of items. An object is treated as a wrapper around the list if it has no ID and contains exactly
 * one array or object.
 */
const listItems = (value: unknown, kind: IdKind): readonly unknown[] => {
  if (Array.isArray(value)) {
    return value.flatMap((item: unknown) => (Array.isArray(item) && item.some((cell) => !isObject(cell)) ? [item] : listItems(item, kind)))
  }
  if (!isObject(value)) {
    return [value]
  }
  if (findId(value, kind) !== undefined) {
    const idFields = Object.entries(value).filter(([name]) => isIdHeader(name, kind))
    if (idFields.length > 0 && idFields.every(([, field]) => Array.isArray(field))) {
      throw new UnclearListError(`An object has both an ID and a list of ${kind.noun}s. Keep only the list.`)
    }
    return [value]
  }
  const children = Object.values(value).filter(isObject)
  // An object with other data and one list, such as a person with tags, must not be mistaken for a list of accounts.
  const isNamedList = Object.entries(value).some(([name, child]) => isObject(child) && isListName(name, kind))
  return children.length === 1 && (isNamedList || !kind.isStrict) ? listItems(children[0], kind) : [value]
}

const isListName = (name: string, kind: IdKind): boolean =>
  /^(items|data|results?)$/i.test(name) || findIdColumn([name], { ...kind, column: undefined }) === 0

const findId = (item: unknown, kind: IdKind): string | undefined => {
  const fields = isObject(item) ? Object.entries(item).filter(([, value]) => !isObject(value)) : []
  const names = fields.map(([name]) => name)
  const id: unknown = fields[findIdColumn(names, kind)]?.[1] ?? item
  return typeof id === 'string' && id !== '' ? id : undefined
}
