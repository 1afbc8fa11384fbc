/**
 * Serializes an emitted body as EventStoreDB does. `toJSON` is ignored, so a Date becomes `{}`, as does a boxed number.
 * -0 keeps its sign, a BigInt becomes a string, and a lone surrogate becomes U+FFFD. NaN and Infinity cause a fault.
 * KurrentDB 26 writes NaN as null instead.
 *
 * Functions and symbols also cause a fault here, because they cannot be restored from JSON. EventStoreDB faults on symbols too,
 * but serializes a function as its length and name.
 */
export const toJson = (value: unknown): string => {
  const throwUnserializable = (description: string, key: string): never => {
    throw new Error(`The emitted body holds ${description}${key === '' ? '' : ` at ${key}`}`)
  }
  return JSON.stringify(value, function (this: Record<string, unknown>, key: string, property: unknown) {
    if (!key.isWellFormed()) {
      throwUnserializable('half a surrogate pair', key)
    }
    switch (typeof property) {
      case 'number':
        if (!Number.isFinite(property)) {
          throwUnserializable(String(property), key)
        }
        return property === 0 && Object.is(property, -0) ? minusZero : property
      case 'string':
        if (typeof this[key] === 'string') {
          return property.toWellFormed()
        }
        break
      case 'bigint':
        return property.toString()
      case 'function':
      case 'symbol':
        throwUnserializable(`a ${typeof property}`, key)
    }
    // Use the original value, from before `toJSON` was applied.
    const original = this[key]
    return typeof original === 'object' && original !== null && isSpecial(original) ? copyOwnProperties(original) : property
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
const copyOwnProperties = (value: object): object => {
  const descriptors = Object.entries(Object.getOwnPropertyDescriptors(value)).filter(([name]) => name !== 'stack')
  return Object.fromEntries(descriptors.map(([name, { value: propertyValue }]) => [name, propertyValue as unknown]))
}
