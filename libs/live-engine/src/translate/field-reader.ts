/**
 * Reads fields of an object of the vendor's and notes what it could not read, so that nothing is thrown for a bad body.
 *
 * A field that is absent or `null` was not said; nor was an account, an object or a list sent as `""`. A value of the wrong
 * type is left out and its path noted in `ignored`, except where the fact hangs on it: that is a problem.
 */
export class FieldReader {
  /** Why this is not what its command promises; fields are named, values never. Shared with the readers of inner objects. */
  readonly problems: Set<string>
  /** Paths of the fields that were left out, by the vendor's names (`RoomInfo.TakeSeatMode`). Shared as well. */
  readonly ignored: Set<string>
  /** False for an inner object that was not sent, or is none. */
  readonly present: boolean
  private readonly fields: Readonly<Record<string, unknown>>
  private readonly path: string

  constructor(source: unknown, path = '', outer?: FieldReader) {
    this.problems = outer?.problems ?? new Set()
    this.ignored = outer?.ignored ?? new Set()
    this.present = isObject(source)
    this.fields = (this.present ? source : {}) as Readonly<Record<string, unknown>>
    this.path = path
  }

  text(name: string): string | undefined {
    return this.value(name, toText)
  }
  /** A text, or an integer as its digits. */
  textOrDigits(name: string): string | undefined {
    return this.value(name, toStringOrDigits)
  }
  /** An id: a text that is not empty, or the digits of a bare number. */
  account(name: string): string | undefined {
    return this.unlessEmpty(name, toAccount)
  }
  flag(name: string): boolean | undefined {
    return this.value(name, toFlag)
  }
  integer(name: string): number | undefined {
    return this.value(name, toInteger)
  }
  integers(name: string): readonly number[] | undefined {
    return this.unlessEmpty(name, toIntegers)
  }
  object(name: string): FieldReader {
    return this.inner(
      this.unlessEmpty(name, (sent) => (isObject(sent) ? sent : undefined)),
      name,
    )
  }
  /** One for each element, not `present` where it is no object; a single object is a list of one. */
  objects(name: string): readonly FieldReader[] | undefined {
    return this.unlessEmpty(name, (sent) => {
      if (isObject(sent)) {
        return [this.inner(sent, `${name}[0]`)]
      }
      return Array.isArray(sent) ? sent.map((item, index) => this.element(item, `${name}[${index}]`)) : undefined
    })
  }
  /** Any other kind of value. @param take undefined for a value of the wrong type. */
  value<T>(name: string, take: (value: unknown) => T | undefined): T | undefined {
    const sent = this.fields[name]
    return sent === undefined || sent === null ? undefined : (take(sent) ?? this.ignore(name))
  }
  /** A list that the fact hangs on: all of it must be right. A single value is a list of one. */
  requiredAccounts(name: string): readonly string[] | undefined {
    return this.needed(name, 'accounts', toAccount)
  }
  requiredStrings(name: string): readonly string[] | undefined {
    return this.needed(name, 'texts', toStringOrDigits)
  }
  addProblem(why: string): undefined {
    this.problems.add(why)
  }
  ignore(name: string): undefined {
    if (this.ignored.size < maxNamed) {
      this.ignored.add(this.path + name)
    }
  }

  private unlessEmpty<T>(name: string, take: (value: unknown) => T | undefined): T | undefined {
    return this.fields[name] === '' ? undefined : this.value(name, take)
  }
  private inner(value: unknown, name: string): FieldReader {
    return new FieldReader(value, `${this.path}${name}.`, this)
  }
  private element(item: unknown, name: string): FieldReader {
    if (!isObject(item)) {
      this.ignore(name)
    }
    return this.inner(item, name)
  }
  private needed(name: string, what: string, take: (value: unknown) => string | undefined): readonly string[] | undefined {
    const sent = this.fields[name] ?? ''
    if (sent === '') {
      return this.addProblem(`${this.path}${name} is required`)
    }
    const items = (Array.isArray(sent) ? sent : [sent]).map(take)
    return items.every((item) => item !== undefined) ? items : this.addProblem(`${this.path}${name} must be a list of ${what}`)
  }
}

/** More names say nothing more: the body stands beside them, and a list of its many bad elements must not outgrow it. */
const maxNamed = 100

/**
 * Reads values that the vendor writes in several ways, by their type with us; undefined for a value of the wrong type. Its tables
 * and its samples disagree (a flag is a String in one, TakeSeatMode a number in another), so nothing hangs on how a value is written,
 * as long as it can mean one thing only. `0` is no flag: nothing shows that the vendor ever means `false` by it.
 */

/** A text that is not well-formed Unicode is none: it could not be stored as it came. */
const toText = (value: unknown): string | undefined => (typeof value === 'string' && value.isWellFormed() ? value : undefined)

/** Only integers that a number holds exactly; `+ 0` since there is no use for a negative zero. */
const toInteger = (value: unknown): number | undefined => {
  const integer = typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value
  return Number.isSafeInteger(integer) ? Number(integer) + 0 : undefined
}

/** A single integer is a list of one. */
const toIntegers = (value: unknown): readonly number[] | undefined => {
  const items = (Array.isArray(value) ? value : [value]).map(toInteger)
  return items.every((item) => item !== undefined) ? items : undefined
}

const toFlag = (value: unknown): boolean | undefined =>
  typeof value === 'boolean' ? value : value === 'true' || value === 'false' ? value === 'true' : undefined

/** A bare number is its digits. (One beyond 2^53 has come out of the parser as its digits already.) */
export const toStringOrDigits = (value: unknown): string | undefined => toText(Number.isSafeInteger(value) ? String(value) : value)

const toAccount = (value: unknown): string | undefined => toStringOrDigits(value) || undefined

export const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null && !Array.isArray(value)
