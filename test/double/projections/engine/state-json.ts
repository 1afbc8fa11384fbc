import { ProjectionFault } from './fault.js'

/**
 * Serializes a state or an emitted body as EventStoreDB does. `toJSON` is ignored, so a Date becomes `{}`, as does a boxed number.
 * -0 keeps its sign, a BigInt becomes a string, and a lone surrogate becomes U+FFFD. NaN and Infinity cause a fault.
 *
 * Functions and symbols also cause a fault here, because they cannot be restored from JSON. EventStoreDB faults on symbols too,
 * but serializes a function as its length and name.
 */
export const toJson = (what: string, value: unknown): string => {
  const refuse = (found: string, key: string): never => {
    throw new ProjectionFault(`${what} holds ${found}${key === '' ? '' : ` at ${key}`}`)
  }
  return JSON.stringify(value, function (this: Record<string, unknown>, key: string, part: unknown) {
    if (!key.isWellFormed()) {
      refuse('half a surrogate pair', key)
    }
    switch (typeof part) {
      case 'number':
        if (!Number.isFinite(part)) {
          refuse(String(part), key)
        }
        return part === 0 && Object.is(part, -0) ? minusZero : part
      case 'string':
        if (typeof this[key] === 'string') {
          return part.toWellFormed()
        }
        break
      case 'bigint':
        return part.toString()
      case 'function':
      case 'symbol':
        refuse(`a ${typeof part}`, key)
    }
    // Use the original value, from before `toJSON` was applied.
    const own = this[key]
    return typeof own === 'object' && own !== null && isSpecial(own) ? ownProperties(own) : part
  })
}

/** TypeScript has no type for `JSON.rawJSON` (ES2026) yet. */
const { rawJSON } = JSON as typeof JSON & { rawJSON(text: string): unknown }
const minusZero = rawJSON('-0')

/** Detects objects other than arrays and plain data, which JSON.stringify may not serialize by their own properties. */
const isSpecial = (value: object): boolean => {
  if (Array.isArray(value)) {
    return false
  }
  const prototype: unknown = Object.getPrototypeOf(value)
  return (prototype !== null && Object.getPrototypeOf(prototype) !== null) || 'toJSON' in value
}

/** Copies an object's own properties, including non-enumerable ones such as an error's message. Omits the engine-specific stack. */
const ownProperties = (value: object): object => {
  const descriptors = Object.entries(Object.getOwnPropertyDescriptors(value)).filter(([name]) => name !== 'stack')
  return Object.fromEntries(descriptors.map(([name, { value: own }]) => [name, own as unknown]))
}

/** Serializes a state. Returns `null` for a null state, which EventStoreDB does not store. */
export const stateToJson = (state: unknown): string | null => {
  if (state === null || state === undefined) {
    return null
  }
  if (typeof state === 'string') {
    throw new ProjectionFault('a state that is a bare string does not survive: use an object')
  }
  return toJson('state', state)
}
