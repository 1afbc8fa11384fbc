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
    enum: [...seriesSteps, 'auto'],
    description: `Steps begin at each full minute, hour, day, Monday, or month in \`zone\`. At most ${maxSteps} steps. \`auto\` selects the smallest step within that limit.`,
  })
  @IsIn([...seriesSteps, 'auto'])
  step!: SeriesStep | 'auto'
}
