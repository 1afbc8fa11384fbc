import { applyDecorators } from '@nestjs/common'
import { ApiProperty } from '@nestjs/swagger'
import { IsString, ValidateBy } from 'class-validator'
import { collapseAliases, maxRoomIdBytes } from '../path-parameter.js'
import { OptionalField } from './optional-field.js'

const HasRoomIdLength = (): PropertyDecorator =>
  ValidateBy({
    name: 'maxLength',
    validator: {
      validate: (value) => typeof value === 'string' && [...collapseAliases(value)].length <= maxRoomIdBytes,
      defaultMessage: () => `$property must be shorter than or equal to ${maxRoomIdBytes} characters`,
    },
  })

/** The ID of an existing room. It can exceed the vendor's limit if an erasure has renamed the room. */
export const OptionalRoomId = (description: string): PropertyDecorator =>
  OptionalField({ type: String, description }, IsString(), HasRoomIdLength())

/** Like `OptionalRoomId`, for a required parameter. */
export const RequiredRoomId = (description: string): PropertyDecorator =>
  applyDecorators(ApiProperty({ type: String, description }), IsString(), HasRoomIdLength())
