import { ApiProperty } from '@nestjs/swagger'
import { IsString, MaxLength, MinLength } from 'class-validator'
import { QueryInteger } from '../../common/dto/query-fields.js'

export class ProveInclusionDto {
  @ApiProperty({ description: 'Event ID.' })
  @IsString()
  @MinLength(1)
  @MaxLength(200)
  eventId!: string

  @QueryInteger(
    1,
    Number.MAX_SAFE_INTEGER,
    'Tree size. Defaults to the size of the latest checkpoint. If no checkpoint includes the event yet, a new one is signed.',
  )
  size?: number
}
