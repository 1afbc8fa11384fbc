import { IntersectionType } from '@nestjs/swagger'
import { PeriodDto } from '../../common/dto/period.dto.js'
import { QueryBoolean } from '../../common/dto/query-fields.js'
import { InMemoryPageDto } from '../../common/dto/short-list.js'

export class ListCoverageGapsDto extends IntersectionType(InMemoryPageDto, PeriodDto) {
  @QueryBoolean('Whether to include the gaps that have `briefRestart`. Default: true.')
  briefRestarts?: boolean
}
