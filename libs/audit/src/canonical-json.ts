import { configure } from 'safe-stable-stringify'

// As RFC 8785 requires, this sorts keys by UTF-16 code units and formats strings and numbers like JSON.stringify.
const stringify = configure({ circularValue: Error })

/**
 * Serializes a JSON value in the canonical form of RFC 8785. The RFC rejects lone surrogates, but this function escapes them as
 * JSON.stringify does. Other programs can write such strings to the store, and their events must still be hashed.
 *
 * @param value A parsed JSON value of any depth.
 */
export const toCanonicalJson = (value: unknown): string => {
  try {
    return stringify(value)!
  } catch (error) {
    // The value is nested too deeply for recursion. Our store rejects such events, but other programs can write them to EventStoreDB.
    if (error instanceof RangeError) {
      return toCanonicalJsonIteratively(value)
    }
    throw error
  }
}

/** Produces the same output as `toCanonicalJson`. It is slower, but does not use recursion. */
export const toCanonicalJsonIteratively = (value: unknown): string => {
  let text = ''
  const stack: Token[] = [{ value }]
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    if (typeof next === 'string') {
      text += next
    } else if (typeof next.value !== 'object' || next.value === null) {
      text += JSON.stringify(next.value)
    } else {
      for (const token of tokenize(next.value).toReversed()) {
        stack.push(token)
      }
    }
  }
  return text
}

/** A string that is ready to be written, or a value that still has to be serialized. */
type Token = string | { readonly value: unknown }

const tokenize = (value: object): Token[] => {
  if (Array.isArray(value)) {
    return ['[', ...value.flatMap((item, n) => [n === 0 ? '' : ',', { value: item }]), ']']
  }
  const members = Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1))
  return ['{', ...members.flatMap(([name, item], n) => [`${n === 0 ? '' : ','}${JSON.stringify(name)}:`, { value: item }]), '}']
}
