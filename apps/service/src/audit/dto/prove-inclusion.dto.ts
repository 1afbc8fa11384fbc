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
    'Tree size. Default: the size of the latest checkpoint, which is signed now if none includes the event.',
  )
  size?: number
}
