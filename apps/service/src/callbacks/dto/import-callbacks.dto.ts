import { ApiProperty, ApiPropertyOptional, ApiSchema } from '@nestjs/swagger'
import { ArrayMaxSize, ArrayMinSize, IsArray, IsInt, IsString, Min } from 'class-validator'
import { Optional } from '#platform'

/** The lines of one request are recorded together, and other writes wait in the meantime. */
const maxLines = 500

@ApiSchema({ name: 'ImportBody' })
export class ImportCallbacksDto {
  /** The lines are strings, so that no JSON parser on the way can round a long account number. */
  @ApiProperty({
    type: [String],
    description: 'Lines in the format that `room-ledger import` reads, each as a string.',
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
      'The position of each line in its file. Identical before-hooks are duplicates only at the same position, so send this when a file takes several requests. Default: 1, 2, and so on.',
  })
  @Optional()
  @IsArray()
  @IsInt({ each: true })
  @Min(1, { each: true })
  lineNumbers?: number[]
}
