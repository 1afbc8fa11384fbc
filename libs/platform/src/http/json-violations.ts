import { isSafeNumber } from 'lossless-json'
import { scanJson } from '#formats'
import { isPrototypeKey } from './prototype-keys.js'

/** Something that is valid JSON but is not allowed in a request body. */
export interface JsonViolation {
  /** The location in the body, such as `category[2]`. */
  readonly path: string
  readonly message: string
}

/** The maximum nesting depth. It allows every valid body, and keeps recursive code from overflowing the stack. */
const maxDepth = 32

/** An object or array that the scanner has entered but not yet left. */
interface Level {
  /** The keys read so far in this object, used to detect duplicates. Undefined if this level is an array. */
  readonly keys: Set<string> | undefined
  key: string
  index: number
}

/**
 * Finds the first problem that `JSON.parse` would silently accept: a duplicate key, a number that would lose digits, a lone surrogate, a
 * prototype key such as `__proto__` or `constructor`, or more than 32 levels of nesting.
 * @param json Must be valid JSON.
 */
export const findJsonViolation = (json: string): JsonViolation | undefined => {
  const levels: Level[] = []
  let violation: JsonViolation | undefined
  let tokenStart = 0
  scanJson(json, (char, offset, depth) => {
    if (violation) {
      return
    }
    const level = levels.at(-1)
    const message = level && checkToken(level, json.slice(tokenStart, offset).trim(), char === ':')
    tokenStart = offset + 1
    if (message) {
      violation = { path: formatPath(levels), message }
    } else if (depth > maxDepth) {
      violation = { path: formatPath(levels), message: `is nested deeper than ${maxDepth} levels` }
    } else if (char === '{' || char === '[') {
      levels.push({ keys: char === '{' ? new Set() : undefined, key: '', index: 0 })
    } else if (char === '}' || char === ']') {
      levels.pop()
    } else if (char === ',' && level) {
      level.index += 1
    }
  })
  return violation
}

/** Validates one key or primitive value. `token` is its source text, which is empty right after the end of an object or array. */
const checkToken = (level: Level, token: string, isKey: boolean): string | undefined => {
  if (isKey) {
    return addKey(level, JSON.parse(token) as string)
  }
  if (token.startsWith('"')) {
    const hasLoneSurrogate = token.includes('\\u') && !(JSON.parse(token) as string).isWellFormed()
    return hasLoneSurrogate ? 'contains an unpaired surrogate' : undefined
  }
  return /^[-\d]/.test(token) && !isSafeNumber(token) ? 'is a number that would lose digits. Send it as a string' : undefined
}

/** Records an object key. Returns an error message if the key is not allowed. */
const addKey = (level: Level, key: string): string | undefined => {
  level.key = key
  if (level.keys?.has(key)) {
    return 'appears more than once'
  }
  level.keys?.add(key)
  return isPrototypeKey(key) ? 'is not recognized' : undefined
}

const formatPath = (levels: readonly Level[]): string =>
  levels.reduce((path, { keys, key, index }) => (keys ? `${path}${path && '.'}${key.slice(0, 80)}` : `${path}[${index}]`), '') || 'body'
