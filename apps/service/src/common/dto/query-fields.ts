// Decorators for optional query parameters. Each one parses the string, validates it, and describes it in the OpenAPI document.
// `OptionalString` and `OptionalTime` also work in JSON bodies.
import { applyDecorators } from '@nestjs/common'
import { ApiProperty } from '@nestjs/swagger'
import { Transform } from 'class-transformer'
import { ArrayMaxSize, IsBoolean, IsIn, IsInt, IsString, Max, MaxLength, Min, ValidateBy } from 'class-validator'
import { apiTimeFormats, parseApiTime } from '#formats'
import { maxVendorClockLeadMs } from '#room'
import { OptionalField } from './optional-field.js'
import { isUnambiguousTimeZone, parseTimeOrDate, restorePlusSign } from './parse-time.js'

/** Parses a string. A value of any other type is left for the validation rules to reject. */
const ParseWith = (parse: (text: string) => unknown): PropertyDecorator =>
  Transform(({ value }: { value: unknown }) => (typeof value === 'string' ? parse(value) : value))

/**
 * Declares an optional string field.
 * @param maxLength The limit in characters. Pass Infinity for account IDs, because the vendor does not limit their length.
 */
export const OptionalString = (maxLength: number, description: string): PropertyDecorator =>
  OptionalField({ type: String, ...(maxLength < Infinity && { maxLength }), description }, IsString(), MaxLength(maxLength))

const maxRepetitions = 100

/** A parameter that the route lists as `repeatable`. Its value becomes an array. Blank values are dropped, like any blank filter. */
export const RepeatableString = (description: string, ...rules: readonly PropertyDecorator[]): PropertyDecorator =>
  OptionalField(
    {
      type: String,
      oneOf: [{ type: 'string' }, { type: 'array', items: { type: 'string' }, maxItems: maxRepetitions }],
      description: `${description} Repeat the parameter up to ${maxRepetitions} times to match any of the values.`,
    },
    Transform(({ value }: { value: string | string[] }) => {
      const values = [value].flat().filter((text) => text.trim() !== '')
      return values.length > 0 ? values : undefined
    }),
    ArrayMaxSize(maxRepetitions, { message: `$property may be repeated at most ${maxRepetitions} times` }),
    ...rules,
  )

export const QueryInteger = (minimum: number, maximum: number, description: string): PropertyDecorator =>
  OptionalField(
    { type: 'integer', minimum, maximum, description },
    ParseWith((text) => (/^-?\d+$/.test(text) ? Number(text) : text)),
    IsInt(),
    Min(minimum),
    Max(maximum),
  )

export const QueryBoolean = (description: string): PropertyDecorator =>
  OptionalField(
    { type: Boolean, description },
    ParseWith((text) => (text === 'true' || text === 'false' ? text === 'true' : text)),
    IsBoolean(),
  )

/** An RFC 3339 timestamp or Unix milliseconds. It is converted to a UTC timestamp with milliseconds. */
export const OptionalTime = (description: string): PropertyDecorator => OptionalField(describeTime(description), IsTime())

export const RequiredTime = (description: string): PropertyDecorator => applyDecorators(ApiProperty(describeTime(description)), IsTime())

const describeTime = (description: string) => ({
  type: String,
  format: 'date-time',
  description: `${description} Unix milliseconds are also accepted.`,
})

/** `parseApiTime` turns an invalid time into null, which the first rule rejects. */
const IsTime = (): PropertyDecorator =>
  applyDecorators(IsString({ message: `$property must be ${apiTimeFormats}` }), ParseWith(parseApiTime))

/**
 * Like `OptionalTime`, for a request that has a `zone` parameter. It also accepts a date, which means the start of that day in the zone.
 */
export const OptionalTimeOrDate = (description: string): PropertyDecorator => OptionalField(describeTimeOrDate(description), IsTimeOrDate())

export const RequiredTimeOrDate = (description: string): PropertyDecorator =>
  applyDecorators(ApiProperty(describeTimeOrDate(description)), IsTimeOrDate())

const describeTimeOrDate = (description: string) => ({
  type: String,
  format: 'date-time',
  description: `${description} Also accepts Unix milliseconds or a date. Dates use the time zone in the \`zone\` parameter.`,
})

const IsTimeOrDate = (): PropertyDecorator =>
  applyDecorators(
    IsString({ message: `$property must be a date such as 2026-03-26, ${apiTimeFormats}` }),
    Transform(({ value, obj }: { value: unknown; obj: { zone?: unknown } }) =>
      typeof value === 'string' ? parseTimeOrDate(value, obj.zone) : value,
    ),
  )

/** A timestamp that must not be in the future. A small tolerance is allowed, because the vendor's clock may be ahead of ours. */
export const OptionalPastTime = (description: string): PropertyDecorator =>
  applyDecorators(
    ValidateBy({
      name: 'isPast',
      validator: {
        validate: (value) => typeof value !== 'string' || Date.parse(value) - Date.now() <= maxVendorClockLeadMs,
        defaultMessage: () => `$property must not be more than ${maxVendorClockLeadMs / 1000} s in the future`,
      },
    }),
    OptionalTime(description),
  )

export const QueryTimeZone = (description: string): PropertyDecorator =>
  OptionalField(
    { type: String, description: `${description}: an IANA name such as Asia/Shanghai, UTC, or an offset such as +08:00. Default: UTC.` },
    ValidateBy({
      name: 'isTimeZone',
      validator: {
        validate: isUnambiguousTimeZone,
        defaultMessage: () =>
          '$property must be an IANA name such as Asia/Shanghai, UTC, or an offset such as +08:00. Abbreviations such as CST are ambiguous',
      },
    }),
    ParseWith(restorePlusSign),
  )

/** A comma-separated list of strings from a fixed set. */
export const QueryEnumList = (values: readonly string[], description: string): PropertyDecorator =>
  OptionalField(
    { type: String, description: `${description}. Comma-separated: ${values.join(', ')}.` },
    ParseWith((text) => text.split(',')),
    IsIn([...values], { each: true }),
  )
