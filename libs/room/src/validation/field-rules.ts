/** The building blocks of `event-rules.ts`. A rule says which values a field accepts, and whether it can hold personal data. */
import * as checks from './field-checks.js'

/**
 * What a string contains, which decides how an erasure treats it.
 * - `account`: a vendor account, or the person that a credential acted for.
 * - `room`: a room ID.
 * - `appearance`: how a host presents a room. It is removed like free text, and from every life that only the erased account owned.
 * - `free-text`: text that can identify a person without containing the account. It is removed from events that name the account.
 * - `text`: text that can mention an account but is never removed as a whole, such as a metadata key.
 * - `requester-name`: the name beside a credential ID. It is removed only if that ID or the whole name is erased.
 * - `other`: no personal data, such as a fixed value, a credential ID, an event ID, or a cursor.
 */
export type StringKind = 'account' | 'room' | 'appearance' | 'free-text' | 'text' | 'requester-name' | 'other'

/** An erasure replaces these strings with null, so their types must allow null. */
type RemovableKind = 'appearance' | 'free-text'

export interface FieldRule {
  readonly check: checks.Check
  /** Set for a string, and for a list or dictionary of strings. */
  readonly kind?: StringKind
  /** Set for an object, and for a list of objects. */
  readonly fields?: FieldRules
}
export type FieldRules = Readonly<Record<string, FieldRule>>

type StringRule<Kind extends StringKind> = FieldRule & { readonly kind: Kind }
type NullableRule = { readonly isNullable: true }
type OptionalRule = { readonly isOptional: true }

type RuleForValue<Value, Present = NonNullable<Value>> = [Present] extends [string]
  ? null extends Value
    ? StringRule<StringKind> & NullableRule
    : StringRule<Exclude<StringKind, RemovableKind>>
  : Present extends readonly (infer Item)[]
    ? RuleForValue<Item>
    : Present extends object
      ? RuleForObject<Present>
      : FieldRule

type RuleForObject<Value> = string extends keyof Value ? typeof dictionary : FieldRule & { readonly fields: RulesFor<Value> }

/**
 * Requires a rule for every field of `Data`, at any depth, and a kind for every string. A rule must accept null and absence where the type
 * does, because the ledger ignores a stored event that fails its rules.
 */
export type RulesFor<Data> = {
  readonly [Name in keyof Required<Data>]: RuleForValue<Data[Name]> & (undefined extends Data[Name] ? OptionalRule : unknown)
}

export const number: FieldRule = { check: checks.isNumber }
export const boolean: FieldRule = { check: checks.isBoolean }

export const string = <Kind extends StringKind>(kind: Kind): StringRule<Kind> => ({ kind, check: checks.isString })

export const stringOrNull = <Kind extends StringKind>(kind: Kind): StringRule<Kind> & NullableRule => ({
  kind,
  check: checks.isText,
  isNullable: true,
})

export const oneOf = (...values: readonly string[]): StringRule<'other'> => ({ kind: 'other', check: checks.oneOf(...values) })

/** An object whose keys and values users choose. */
export const dictionary: StringRule<'free-text'> = {
  kind: 'free-text',
  check: (value) => checks.isObject(value) && Object.values(value).every(checks.isText),
}

export const optional = <Rule extends FieldRule>(rule: Rule): Rule & OptionalRule => ({
  ...rule,
  check: checks.optional(rule.check),
  isOptional: true,
})

export const arrayOf = <Rule extends FieldRule>(rule: Rule): Rule => ({ ...rule, check: checks.arrayOf(rule.check) })

export const listChecks = (fields: FieldRules): checks.FieldChecks => Object.entries(fields).map(([name, { check }]) => [name, check])

export const object = <Rules extends FieldRules>(fields: Rules): FieldRule & { readonly fields: Rules } => ({
  fields,
  check: checks.objectWith(Object.fromEntries(listChecks(fields))),
})
