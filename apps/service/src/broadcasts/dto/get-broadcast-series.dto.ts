import { ApiProperty, IntersectionType, OmitType } from '@nestjs/swagger'
import { IsIn } from 'class-validator'
import { RequiredTimeOrDate } from '../../common/dto/query-fields.js'
import { MinPositionDto } from '../../common/dto/read.dto.js'
import { maxSteps, seriesSteps, type SeriesStep } from '../steps.js'
import { BroadcastFilterDto } from './broadcast-selection.dto.js'

export class GetBroadcastSeriesDto extends IntersectionType(MinPositionDto, OmitType(BroadcastFilterDto, ['from', 'to'])) {
  @RequiredTimeOrDate('The start of the first step.')
  from!: string

  @RequiredTimeOrDate('The end of the last step.')
  to!: string

  @ApiProperty({
    enum: [...seriesSteps],
    description: `Steps begin at each full minute, hour, or day in \`zone\`. At most ${maxSteps} steps.`,
  })
  @IsIn([...seriesSteps])
  step!: SeriesStep
}
