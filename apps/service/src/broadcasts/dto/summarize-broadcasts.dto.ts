import { IntersectionType } from '@nestjs/swagger'
import { totalsGroupings, totalsSortFields, type TotalsGrouping, type TotalsSort } from '#index'
import { CsvFormatDto } from '../../common/dto/csv.dto.js'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { QueryInteger } from '../../common/dto/query-fields.js'
import { MinPositionDto } from '../../common/dto/read.dto.js'
import { BroadcastFilterDto, EndingFilterDto } from './broadcast-selection.dto.js'

export class SummarizeBroadcastsDto extends IntersectionType(MinPositionDto, BroadcastFilterDto, EndingFilterDto, CsvFormatDto) {
  @OptionalEnum(
    totalsGroupings,
    'How to group the totals. `owner-day` returns one item per account and day, which is useful for pay statements. Default: owner.',
  )
  by?: TotalsGrouping

  @QueryInteger(1, 500, 'Maximum number of items to return, from 1 to 500. Default: 500, or all items with `format=csv`.')
  limit?: number

  @QueryInteger(0, Number.MAX_SAFE_INTEGER, 'The `nextCursor` of the previous page.')
  cursor?: number

  @OptionalEnum(
    [...totalsSortFields, ...totalsSortFields.map((field) => `-${field}`)],
    'The sort field. Prefix it with `-` for descending order. Ties are ordered by `key`. Default: `key` for days, and `-seconds` otherwise.',
  )
  sort?: TotalsSort
}
