// Decorators for the fields of JSON bodies. Each one validates a field and describes it in the OpenAPI document.
import { applyDecorators } from '@nestjs/common'
import { ApiProperty, type ApiPropertyOptions } from '@nestjs/swagger'
import {
  ArrayMaxSize,
  ArrayNotEmpty,
  IsArray,
  IsBoolean,
  IsIn,
  IsInt,
  IsNotEmpty,
  IsString,
  Max,
  MaxLength,
  Min,
  ValidateBy,
} from 'class-validator'
import { MaxBytes, NoControlCharacters } from '#platform'
import { OptionalField } from './optional-field.js'

/** The vendor does not document the range of its integers, so we assume 32 bits. */
export const int32Range = { minimum: -(2 ** 31), maximum: 2 ** 31 - 1 }

const maxListLength = 100

/** The OpenAPI equivalent of the `NoControlCharacters` rule. */
export const noControlCharactersPattern = '^[^\\u0000-\\u001F\\u007F-\\u009F]*$'

const byteStringSchema = (maxBytes: number, description: string, minLength = 0) => ({
  type: String,
  minLength,
  maxLength: maxBytes,
  description: `${description}. At most ${maxBytes} bytes.`,
})

const identifierSchema = (maxBytes: number, description: string): ApiPropertyOptions => ({
  ...byteStringSchema(maxBytes, description, 1),
  pattern: noControlCharactersPattern,
})

const identifierRules = (maxBytes: number): PropertyDecorator[] => [IsString(), IsNotEmpty(), NoControlCharacters(), MaxBytes(maxBytes)]

/** A non-empty string without control characters, such as a room ID or an account. The limit is in UTF-8 bytes. */
export const RequiredIdentifier = (maxBytes: number, description: string): PropertyDecorator =>
  applyDecorators(ApiProperty(identifierSchema(maxBytes, description)), ...identifierRules(maxBytes))

export const OptionalIdentifier = (maxBytes: number, description: string): PropertyDecorator =>
  OptionalField(identifierSchema(maxBytes, description), ...identifierRules(maxBytes))

/** A string with a maximum length in UTF-8 bytes, which is how the vendor measures length. */
export const OptionalStringWithMaxBytes = (maxBytes: number, description: string): PropertyDecorator =>
  OptionalField(byteStringSchema(maxBytes, description), IsString(), MaxBytes(maxBytes))

/** A string with a maximum length in characters. Works for both body fields and query parameters. */
export const RequiredString = (maxLength: number, description: string): PropertyDecorator =>
  applyDecorators(ApiProperty({ type: String, maxLength, description }), MaxLength(maxLength), IsString())

/** For a required text that is stored for people to read, such as a reason. */
export const NotBlank = (): PropertyDecorator =>
  ValidateBy({
    name: 'isNotBlank',
    validator: { validate: (value) => typeof value === 'string' && /\S/.test(value), defaultMessage: () => '$property must not be blank' },
  })

export const OptionalBoolean = (description: string): PropertyDecorator => OptionalField({ type: Boolean, description }, IsBoolean())

export const OptionalInteger = (description: string, { minimum, maximum } = int32Range): PropertyDecorator =>
  OptionalField({ type: 'integer', description, minimum, maximum }, IsInt(), Min(minimum), Max(maximum))

/** An array of 1 to 100 strings from a fixed set. */
export const OptionalEnumArray = (values: readonly string[], description: string): PropertyDecorator =>
  OptionalField(
    { type: String, isArray: true, minItems: 1, maxItems: maxListLength, enum: [...values], description },
    IsArray(),
    ArrayNotEmpty(),
    ArrayMaxSize(maxListLength),
    IsIn([...values], { each: true }),
  )

/** An array of 1 to 100 IDs. */
export const RequiredIdArray = (description: string): PropertyDecorator =>
  applyDecorators(
    ApiProperty({
      type: String,
      isArray: true,
      minItems: 1,
      maxItems: maxListLength,
      description: `${description} Up to ${maxListLength}.`,
    }),
    IsArray(),
    ArrayNotEmpty(),
    ArrayMaxSize(maxListLength),
    IsString({ each: true }),
  )
