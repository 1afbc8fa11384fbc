import { isSafeNumber } from 'lossless-json'
import { scanJson } from '#formats'
import { isPrototypeKey } from './prototype-keys.js'

/** A flaw in a JSON text that parses, and its place, e.g. `category[2]`. */
export interface JsonViolation {
  readonly path: string
  readonly message: string
}

/** Deeper than any body of ours, and shallow enough for whatever walks through it later. */
const deepest = 32

interface Level {
  /** Undefined in an array. */
  readonly keys: Set<string> | undefined
  key: string
  index: number
}

/**
 * Finds what `JSON.parse` passes over in silence: a key that comes twice, a number that would lose digits, half a surrogate
 * pair, a key that objects have by nature (`__proto__`, `constructor`, …), nesting beyond 32.
 * @param text valid JSON.
 */
export const findJsonViolation = (text: string): JsonViolation | undefined => {
  const levels: Level[] = []
  let flaw: JsonViolation | undefined
  let from = 0
  scanJson(text, (char, at, depth) => {
    if (flaw) {
      return
    }
    const level = levels.at(-1)
    const message = level && flawOf(level, text.slice(from, at).trim(), char === ':')
    from = at + 1
    if (message) {
      flaw = { path: placeOf(levels), message }
    } else if (depth > deepest) {
      flaw = { path: placeOf(levels), message: `nests deeper than ${deepest} levels` }
    } else if (char === '{' || char === '[') {
      levels.push({ keys: char === '{' ? new Set() : undefined, key: '', index: 0 })
    } else if (char === '}' || char === ']') {
      levels.pop()
    } else if (char === ',' && level) {
      level.index += 1
    }
  })
  return flaw
}

/** @param found a key or a plain value as it is written; empty behind an object or a list */
const flawOf = (level: Level, found: string, isKey: boolean): string | undefined => {
  if (isKey) {
    return takeKey(level, JSON.parse(found) as string)
  }
  if (found.startsWith('"')) {
    const isTorn = found.includes('\\u') && !(JSON.parse(found) as string).isWellFormed()
    return isTorn ? 'holds half a surrogate pair' : undefined
  }
  return /^[-\d]/.test(found) && !isSafeNumber(found) ? 'is a number that would lose digits; send it as text' : undefined
}

const takeKey = (level: Level, key: string): string | undefined => {
  level.key = key
  if (level.keys?.has(key)) {
    return 'comes twice'
  }
  level.keys?.add(key)
  return isPrototypeKey(key) ? 'is not known here' : undefined
}

const placeOf = (levels: readonly Level[]): string =>
  levels.reduce((place, { keys, key, index }) => (keys ? `${place}${place && '.'}${key.slice(0, 80)}` : `${place}[${index}]`), '') || 'body'
