/**
 * Reads the fields of a JSON object from the vendor, and collects errors instead of throwing them.
 *
 * A missing or `null` field is treated as not sent. So is an empty string in place of an account, an object, or a list. An optional field
 * of the wrong type is skipped, and its path is added to `ignored`. An invalid required field adds an error to `problems`.
 */
export class FieldReader {
  /** The validation errors. They name fields but never include their values. Nested readers share this set. */
  readonly problems: Set<string>
  /** The paths of fields that were ignored because of their type, such as `RoomInfo.TakeSeatMode`. Nested readers share this set. */
  readonly ignored: Set<string>
  /** False if the vendor did not send this object, or sent a value that is not an object. */
  readonly present: boolean
  private readonly fields: Readonly<Record<string, unknown>>
  private readonly path: string

  constructor(source: unknown, path = '', parent?: FieldReader) {
    this.problems = parent?.problems ?? new Set()
    this.ignored = parent?.ignored ?? new Set()
    this.present = isObject(source)
    this.fields = (this.present ? source : {}) as Readonly<Record<string, unknown>>
    this.path = path
  }

  text(name: string): string | undefined {
    return this.value(name, toText)
  }
  /** Reads a string field. An integer is also accepted and converted to a string. */
  textOrDigits(name: string): string | undefined {
    return this.value(name, coerceToString)
  }
  /** Reads an ID: a non-empty string, or an integer converted to a string. */
  account(name: string): string | undefined {
    return this.nonEmptyValue(name, toAccount)
  }
  flag(name: string): boolean | undefined {
    return this.value(name, toBoolean)
  }
  integer(name: string): number | undefined {
    return this.value(name, toInteger)
  }
  integers(name: string): readonly number[] | undefined {
    return this.nonEmptyValue(name, toIntegers)
  }
  object(name: string): FieldReader {
    return this.nestedReader(
      this.nonEmptyValue(name, (rawValue) => (isObject(rawValue) ? rawValue : undefined)),
      name,
    )
  }
  /**
   * Returns a reader for each element of a list. If an element is not an object, its reader has `present` set to false. A single object is
   * treated as a one-element list.
   */
  objects(name: string): readonly FieldReader[] | undefined {
    return this.nonEmptyValue(name, (rawValue) => {
      if (isObject(rawValue)) {
        return [this.nestedReader(rawValue, `${name}[0]`)]
      }
      return Array.isArray(rawValue) ? rawValue.map((item, index) => this.elementReader(item, `${name}[${index}]`)) : undefined
    })
  }
  /**
   * Reads a field with a custom converter.
   * @param convert Returns undefined for a value of the wrong type.
   */
  value<T>(name: string, convert: (value: unknown) => T | undefined): T | undefined {
    const rawValue = this.fields[name]
    return rawValue === undefined || rawValue === null ? undefined : (convert(rawValue) ?? this.ignore(name))
  }
  /** Reads a required list of account IDs, all of which must be valid. A single value is treated as a one-element list. */
  requiredAccounts(name: string): readonly string[] | undefined {
    return this.requiredList(name, 'accounts', toAccount)
  }
  requiredStrings(name: string): readonly string[] | undefined {
    return this.requiredList(name, 'texts', coerceToString)
  }
  addProblem(why: string): undefined {
    this.problems.add(why)
  }
  ignore(name: string): undefined {
    if (this.ignored.size < maxIgnoredPaths) {
      this.ignored.add(this.path + name)
    }
  }

  private nonEmptyValue<T>(name: string, convert: (value: unknown) => T | undefined): T | undefined {
    return this.fields[name] === '' ? undefined : this.value(name, convert)
  }
  private nestedReader(value: unknown, name: string): FieldReader {
    return new FieldReader(value, `${this.path}${name}.`, this)
  }
  private elementReader(item: unknown, name: string): FieldReader {
    if (!isObject(item)) {
      this.ignore(name)
    }
    return this.nestedReader(item, name)
  }
  private requiredList(name: string, itemKind: string, convert: (value: unknown) => string | undefined): readonly string[] | undefined {
    const rawValue = this.fields[name] ?? ''
    if (rawValue === '') {
      return this.addProblem(`${this.path}${name} is required`)
    }
    const items = (Array.isArray(rawValue) ? rawValue : [rawValue]).map(convert)
    return items.every((item) => item !== undefined) ? items : this.addProblem(`${this.path}${name} must be a list of ${itemKind}`)
  }
}

/**
 * The maximum number of ignored field paths to report, so that the list cannot grow larger than the body itself. No data is lost, because
 * the full body is also stored.
 */
const maxIgnoredPaths = 100

// The converters below accept any unambiguous representation of a value, and return undefined for anything else. They are lenient because
// the vendor's reference tables and samples disagree on types, for example by showing a boolean as a string or `TakeSeatMode` as a number.
// `0` is not accepted as a boolean, because there is no evidence that the vendor ever uses it for `false`.

/** Rejects strings that are not well-formed Unicode, because they could not be stored unchanged. */
const toText = (value: unknown): string | undefined => (typeof value === 'string' && value.isWellFormed() ? value : undefined)

/** Accepts only safe integers. Adding 0 turns a negative zero into zero. */
const toInteger = (value: unknown): number | undefined => {
  const integer = typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value
  return Number.isSafeInteger(integer) ? Number(integer) + 0 : undefined
}

/** Converts a list of integers. A single integer is treated as a one-element list. */
const toIntegers = (value: unknown): readonly number[] | undefined => {
  const items = (Array.isArray(value) ? value : [value]).map(toInteger)
  return items.every((item) => item !== undefined) ? items : undefined
}

const toBoolean = (value: unknown): boolean | undefined => {
  if (typeof value === 'boolean') {
    return value
  }
  return value === 'true' || value === 'false' ? value === 'true' : undefined
}

/** Accepts a string, or converts an integer to one. The JSON parser has already converted integers beyond 2^53 to strings. */
export const coerceToString = (value: unknown): string | undefined => toText(Number.isSafeInteger(value) ? String(value) : value)

const toAccount = (value: unknown): string | undefined => coerceToString(value) || undefined

export const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null && !Array.isArray(value)
