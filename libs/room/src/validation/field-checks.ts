/** Small predicates that can be combined to describe the shape of a stored event. */

export type Check = (value: unknown) => boolean
export type Fields = Readonly<Record<string, unknown>>
export type FieldChecks = readonly (readonly [name: string, check: Check])[]

export const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null && !Array.isArray(value)
export const isString: Check = (value) => typeof value === 'string'
export const isNumber: Check = (value) => typeof value === 'number'
export const isBoolean: Check = (value) => typeof value === 'boolean'

/** The form that the ledger writes. Every read checks several times per event, and matching is much faster than parsing. */
const usualTimePattern = /^\d{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d\.\d{3}Z$/
export const isTime: Check = (value) =>
  typeof value === 'string' &&
  (usualTimePattern.test(value) || (/^[+-]?\d{4,6}-\d\d-\d\dT/.test(value) && !Number.isNaN(Date.parse(value))))

export const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value)
export const oneOf =
  (...values: readonly unknown[]): Check =>
  (value) =>
    values.includes(value)
export const arrayOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check)

export const findInvalidField = (fields: Fields, checks: FieldChecks): string | undefined =>
  checks.find(([name, check]) => !check(fields[name]))?.[0]

/** Unknown fields are allowed, because a newer release may add them. */
export const objectWith = (checksByName: Readonly<Record<string, Check>>): Check => {
  const checks = Object.entries(checksByName)
  return (value) => isObject(value) && findInvalidField(value, checks) === undefined
}
export const optionalString = optional(isString)
/** Accepts a string or `null`, because erased text is stored as `null`. */
export const isText: Check = (value) => value === null || isString(value)
