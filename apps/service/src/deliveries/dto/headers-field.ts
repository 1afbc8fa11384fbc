import { applyDecorators } from '@nestjs/common'
import { ApiProperty, type ApiPropertyOptions } from '@nestjs/swagger'
import { ValidateBy } from 'class-validator'
import { customHeaderLimits, headerNamePattern, headerValuePattern, validateCustomHeaders } from '#feed/deliveries'
import { OptionalField } from '../../common/dto/optional-field.js'

const findProblem = (value: unknown): string | undefined =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? validateCustomHeaders(value as Record<string, unknown>)
    : 'must be an object of names and values'

const AreCustomHeaders = (): PropertyDecorator =>
  ValidateBy({
    name: 'areCustomHeaders',
    validator: {
      validate: (value) => findProblem(value) === undefined,
      defaultMessage: (args) => `headers ${findProblem(args?.value)}`,
    },
  })

const buildSchema = (description: string): ApiPropertyOptions =>
  ({
    type: 'object',
    description: `${description} At most ${customHeaderLimits.count}, with ${customHeaderLimits.bytes} bytes of names and values in total. The values are never shown again.`,
    maxProperties: customHeaderLimits.count,
    propertyNames: { pattern: headerNamePattern.source },
    additionalProperties: { type: 'string', pattern: headerValuePattern.source },
  }) as ApiPropertyOptions

/** The headers that a webhook sends with each request, by name. */
export const OptionalHeaders = (description: string): PropertyDecorator => OptionalField(buildSchema(description), AreCustomHeaders())

export const RequiredHeaders = (description: string): PropertyDecorator =>
  applyDecorators(ApiProperty(buildSchema(description)), AreCustomHeaders())
