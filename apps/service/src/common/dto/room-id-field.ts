import { applyDecorators } from '@nestjs/common'
import { ApiProperty } from '@nestjs/swagger'
import { IsNotEmpty, IsString, ValidateBy, type ValidationOptions } from 'class-validator'
import { NoControlCharacters } from '#platform'
import { collapseErasureAliases, maxRoomIdBytes } from '../path-parameter.js'
import { noControlCharactersPattern } from './body-fields.js'
import { OptionalField } from './optional-field.js'
import { RepeatableString } from './query-fields.js'

const HasRoomIdLength = (options?: ValidationOptions): PropertyDecorator =>
  ValidateBy(
    {
      name: 'maxLength',
      constraints: [maxRoomIdBytes],
      validator: {
        validate: (value) => typeof value === 'string' && [...collapseErasureAliases(value)].length <= maxRoomIdBytes,
        defaultMessage: () => `$property must be shorter than or equal to ${maxRoomIdBytes} characters`,
      },
    },
    options,
  )

const HasRoomIdByteLength = (): PropertyDecorator =>
  ValidateBy({
    name: 'maxBytes',
    constraints: [maxRoomIdBytes],
    validator: {
      validate: (value) => typeof value === 'string' && Buffer.byteLength(collapseErasureAliases(value)) <= maxRoomIdBytes,
      defaultMessage: () => `$property must be at most ${maxRoomIdBytes} bytes of UTF-8`,
    },
  })

/** Declares an optional room ID field. The ID may exceed the vendor's length limit if it contains the alias of an erased account. */
export const OptionalRoomId = (description: string): PropertyDecorator =>
  OptionalField({ type: String, description }, IsString(), HasRoomIdLength())

/** Like `OptionalRoomId`, for a query parameter that may be repeated. */
export const RepeatableRoomId = (description: string): PropertyDecorator => RepeatableString(description, HasRoomIdLength({ each: true }))

/** Like `OptionalRoomId`, for a required parameter. */
export const RequiredRoomId = (description: string): PropertyDecorator =>
  applyDecorators(ApiProperty({ type: String, description }), IsString(), HasRoomIdLength())

/** Like `OptionalRoomId`, but for a body field whose value is stored. It also rejects empty IDs and IDs with control characters. */
export const OptionalStoredRoomId = (description: string): PropertyDecorator =>
  OptionalField(
    {
      type: String,
      minLength: 1,
      pattern: noControlCharactersPattern,
      description: `${description}. At most ${maxRoomIdBytes} bytes, unless an erasure has renamed the room.`,
    },
    IsString(),
    IsNotEmpty(),
    NoControlCharacters(),
    HasRoomIdByteLength(),
  )
