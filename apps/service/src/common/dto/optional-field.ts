import { applyDecorators } from '@nestjs/common'
import { ApiPropertyOptional, type ApiPropertyOptions } from '@nestjs/swagger'
import { IsIn } from 'class-validator'
import { Optional } from '#platform'

/** Declares an optional field: its OpenAPI schema, and the rules that apply when it is present. */
export const OptionalField = (schema: ApiPropertyOptions, ...rules: readonly PropertyDecorator[]): PropertyDecorator =>
  applyDecorators(ApiPropertyOptional(schema), Optional(), ...rules)

/** One of a fixed set of strings. Works for both body fields and query parameters. */
export const OptionalEnum = (values: readonly string[], description: string): PropertyDecorator =>
  OptionalField({ enum: [...values], description }, IsIn([...values]))
