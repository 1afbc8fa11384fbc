import { applyDecorators } from '@nestjs/common'
import { ApiProperty } from '@nestjs/swagger'
import { Transform } from 'class-transformer'
import { IsString, MaxLength } from 'class-validator'
import { minUnixTimestampMs } from '#formats'
import { maxCursorLength } from '../resolve-cursor.js'

/** A body field with a position in the feed: `start`, `now`, a cursor, or a time. Unix milliseconds can also be a JSON number. */
export const RequiredFeedPosition = (description: string): PropertyDecorator =>
  applyDecorators(
    ApiProperty({
      description,
      anyOf: [
        { type: 'string', maxLength: maxCursorLength },
        { type: 'integer', minimum: minUnixTimestampMs },
      ],
    }),
    Transform(({ value }: { value: unknown }) => (Number.isInteger(value) ? String(value) : value)),
    MaxLength(maxCursorLength),
    IsString(),
  )
