import { ApiProperty, ApiPropertyOptional, ApiSchema } from '@nestjs/swagger'
import { ArrayMaxSize, ArrayMinSize, IsArray, IsInt, IsNotEmpty, IsString, Min } from 'class-validator'
import { mentionPolicies, type MentionPolicy } from '#ledger'
import { Optional } from '#platform'
import { OptionalEnum } from '../../../common/dto/optional-field.js'

/** Limits the batch size, because other writes must wait while a batch is being stored. */
const maxLines = 500

@ApiSchema({ name: 'ImportBody' })
export class ImportCallbacksDto {
  /** Each line is sent as a string, so that intermediate JSON parsers cannot round long numeric account IDs. */
  @ApiProperty({
    type: [String],
    description: 'The lines to import, as strings. They have the same format as the input of `room-ledger import`.',
    maxItems: maxLines,
  })
  @IsArray()
  @ArrayMinSize(1)
  @ArrayMaxSize(maxLines)
  @IsString({ each: true })
  lines: string[]

  @ApiPropertyOptional({
    type: 'array',
    items: { type: 'integer', minimum: 1 },
    maxItems: maxLines,
    example: [1],
    description:
      'The line number of each line in the source file. Send this when you split a file across several requests. Identical approval callbacks (before-hooks) count as duplicates only if their line numbers match. Default: 1, 2, and so on.',
  })
  @Optional()
  @IsArray()
  @IsInt({ each: true })
  @Min(1, { each: true })
  lineNumbers?: number[]

  @ApiPropertyOptional({
    type: [String],
    example: [],
    description:
      'The accounts that have been erased, which can be none. Their lines are recorded with the accounts erased, and the list is not stored. Send the requests of one file in order, to one instance. Without it, each new line that is dated before an erasure is rejected.',
  })
  @Optional()
  @IsArray()
  @IsString({ each: true })
  @IsNotEmpty({ each: true })
  erased?: string[]

  @OptionalEnum(
    mentionPolicies,
    'Whether to replace or keep the accounts of `erased` in other people’s room IDs and text. Default: replace an ID of at least 8 bytes, except for a number in a room ID.',
  )
  mentions?: MentionPolicy
}
