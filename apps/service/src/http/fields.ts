import { applyDecorators } from '@nestjs/common'
import { ApiProperty, ApiPropertyOptional, type ApiPropertyOptions } from '@nestjs/swagger'
import { Transform } from 'class-transformer'
import {
  ArrayMaxSize,
  ArrayNotEmpty,
  IsArray,
  IsBoolean,
  IsIn,
  IsInt,
  IsNotEmpty,
  IsString,
  isTimeZone,
  Max,
  MaxLength,
  Min,
  ValidateBy,
} from 'class-validator'
import { toUtc } from '#ledger'
import { MaxBytes, NoControlCharacters, Optional } from '#platform'
import { latestAheadMs } from '#room'

/** Fields of bodies and queries: each decorator says what a value must be, and describes it on the API page. */

const optional = (description: ApiPropertyOptions, ...rules: readonly PropertyDecorator[]) =>
  applyDecorators(ApiPropertyOptional(description), Optional(), ...rules)

/** Turns the text of a query parameter into its value; anything else is left for the rules to refuse. */
const from = (read: (text: string) => unknown) =>
  Transform(({ value }: { value: unknown }) => (typeof value === 'string' ? read(value) : value))

// In bodies, which are JSON.

/** @param bytes the vendor's limit, in bytes of UTF-8 */
const sized = (bytes: number, description: string, minLength = 0) => ({
  type: String,
  minLength,
  maxLength: bytes,
  description: `${description}. At most ${bytes} bytes.`,
})
/** No control characters, as `NoControlCharacters` has it. */
const pattern = '^[^\\u0000-\\u001F\\u007F-\\u009F]*$'
const nameOf = (bytes: number, description: string) => ({ ...sized(bytes, description, 1), pattern })
const nameRules = (bytes: number) => [IsString(), IsNotEmpty(), NoControlCharacters(), MaxBytes(bytes)]

export const Name = (bytes: number, description: string) => applyDecorators(ApiProperty(nameOf(bytes, description)), ...nameRules(bytes))

export const OptionalName = (bytes: number, description: string) => optional(nameOf(bytes, description), ...nameRules(bytes))

export const OptionalBytes = (bytes: number, description: string) => optional(sized(bytes, description), IsString(), MaxBytes(bytes))

export const Text = (maxLength: number, description: string) =>
  applyDecorators(ApiProperty({ type: String, maxLength, description }), MaxLength(maxLength), IsString())

export const OptionalFlag = (description: string) => optional({ type: Boolean, description }, IsBoolean())

/** The vendor's integers are taken to be 32 bits wide; nothing says more. */
export const integers = { minimum: -(2 ** 31), maximum: 2 ** 31 - 1 }

export const OptionalInteger = (description: string, { minimum, maximum } = integers) =>
  optional({ type: 'integer', description, minimum, maximum }, IsInt(), Min(minimum), Max(maximum))

/** A list of up to 100. */
export const OptionalList = (values: readonly string[], description: string) =>
  optional(
    { type: String, isArray: true, minItems: 1, maxItems: 100, enum: [...values], description },
    IsArray(),
    ArrayNotEmpty(),
    ArrayMaxSize(100),
    IsIn([...values], { each: true }),
  )

/** A list of up to 100 ids. */
export const Ids = (description: string) =>
  applyDecorators(
    ApiProperty({ type: String, isArray: true, minItems: 1, maxItems: 100, description: `${description} Up to 100.` }),
    IsArray(),
    ArrayNotEmpty(),
    ArrayMaxSize(100),
    IsString({ each: true }),
  )

// In queries, which are text.

/** @param maxLength characters; Infinity for the vendor's accounts, which are of any length: what an address can hold is the limit */
export const OptionalText = (maxLength: number, description: string) =>
  optional({ type: String, ...(maxLength < Infinity && { maxLength }), description }, IsString(), MaxLength(maxLength))

export const OptionalNumber = (min: number, max: number, description: string) =>
  optional(
    { type: 'integer', minimum: min, maximum: max, description },
    from((text) => (/^-?\d+$/.test(text) ? Number(text) : text)),
    IsInt(),
    Min(min),
    Max(max),
  )

export const OptionalBoolean = (description: string) =>
  optional(
    { type: Boolean, description },
    from((text) => (text === 'true' ? true : text === 'false' ? false : text)),
    IsBoolean(),
  )

/** Any RFC 3339 time; it is compared in the ledger's own form, UTC with milliseconds: further digits are cut. */
export const OptionalTime = (description: string) =>
  optional(
    { type: String, format: 'date-time', description },
    // An invalid time has become null.
    IsString({ message: '$property must be a time with its zone, such as 2026-03-26T17:29:16Z' }),
    Transform(({ value }: { value: unknown }) => toUtc(value)),
  )

/** The time that a read looks back from. It may be a little in the future, as the vendor's clock may. */
export const OptionalPastTime = (description: string) =>
  applyDecorators(
    ValidateBy({
      name: 'isPast',
      validator: {
        validate: (value) => typeof value !== 'string' || Date.parse(value) - Date.now() <= latestAheadMs,
        defaultMessage: () => `$property must not lie more than ${latestAheadMs / 1000} s in the future`,
      },
    }),
    OptionalTime(description),
  )

/** The only names of three letters that mean one zone everywhere. Node takes others, and not always as people mean them: CST, IST, BST. */
const plainNames = ['UTC', 'UCT', 'GMT', 'WET', 'CET', 'MET', 'EET', 'CAT', 'EAT', 'JST', 'HST', 'PRC', 'ROC', 'ROK']

/** True if a text names one time zone: by its IANA name, or as an offset from UTC. */
const isOneTimeZone = (zone: unknown): boolean =>
  isTimeZone(zone) && (!/^[a-z]{3}$/i.test(String(zone)) || plainNames.includes(String(zone).toUpperCase()))

export const TimeZone = (description: string) =>
  optional(
    { type: String, description: `${description}: an IANA name such as Asia/Shanghai, UTC, or an offset such as +08:00. Default: UTC.` },
    ValidateBy({
      name: 'isTimeZone',
      validator: {
        validate: isOneTimeZone,
        defaultMessage: () =>
          '$property must be an IANA name such as Asia/Shanghai, UTC, or an offset such as +08:00; abbreviations such as CST mean several zones',
      },
    }),
    // A plus that is not encoded has become a space.
    from((text) => text.replace(/^ (?=\d)/, '+')),
  )

export const OptionalChoice = (values: readonly string[], description: string) =>
  optional({ enum: values as string[], description }, IsIn([...values]))

/** Comma-separated names, each out of a list. @param earlier names that are still taken for those of today */
export const OptionalChoices = (values: readonly string[], description: string, earlier: Readonly<Record<string, string>> = {}) =>
  optional(
    { type: String, description: `${description}. Comma-separated: ${values.join(', ')}.` },
    from((text) => text.split(',').map((name) => earlier[name] ?? name)),
    IsIn([...values], { each: true }),
  )

/** Options that every read accepts. */
export class FreshQuery {
  @OptionalText(400, 'A position out of an earlier answer: wait up to 5 s until this answer includes it.') minPosition?: string
}

export class PageQuery extends FreshQuery {
  @OptionalNumber(1, 500, 'Items in the answer, 1 to 500.') limit?: number
  @OptionalText(2000, 'nextCursor of the page before.') cursor?: string
}
/** Items of a page, where a query does not say. */
export const usualLimit = 50
