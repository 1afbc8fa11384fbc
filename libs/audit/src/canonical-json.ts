import { configure } from 'safe-stable-stringify'

// Sorts names by UTF-16 code units and writes strings and numbers as JSON.stringify does, as RFC 8785 requires.
const stringify = configure({ circularValue: Error })

/**
 * The one text that RFC 8785 gives a JSON value. A lone surrogate, which that RFC refuses, is written as an escape, as
 * JSON.stringify does: events that others wrote into the store must have a leaf too.
 *
 * @param value JSON as it is parsed, of any depth
 */
export const toCanonicalJson = (value: unknown): string => {
  try {
    return stringify(value)!
  } catch (error) {
    // Nested too deep for recursion. Our own store refuses such an event, but EventStoreDB takes it from others.
    if (error instanceof RangeError) {
      return toCanonicalJsonIteratively(value)
    }
    throw error
  }
}

/** The same text without recursion: slower. */
export const toCanonicalJsonIteratively = (value: unknown): string => {
  let text = ''
  /** Pieces that are left to write, the next one last: finished text, or a value. */
  const rest: Piece[] = [{ value }]
  for (let next = rest.pop(); next !== undefined; next = rest.pop()) {
    if (typeof next === 'string') {
      text += next
    } else if (typeof next.value !== 'object' || next.value === null) {
      text += JSON.stringify(next.value)
    } else {
      for (const piece of piecesOf(next.value).toReversed()) {
        rest.push(piece)
      }
    }
  }
  return text
}

type Piece = string | { readonly value: unknown }

const piecesOf = (value: object): Piece[] => {
  if (Array.isArray(value)) {
    return ['[', ...value.flatMap((item, n) => [n === 0 ? '' : ',', { value: item }]), ']']
  }
  const members = Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1))
  return ['{', ...members.flatMap(([name, item], n) => [`${n === 0 ? '' : ','}${JSON.stringify(name)}:`, { value: item }]), '}']
}
