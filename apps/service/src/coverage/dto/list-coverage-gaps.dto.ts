import { IntersectionType } from '@nestjs/swagger'
import { PeriodDto } from '../../audit/dto/period.dto.js'
import { InMemoryPageDto } from '../../common/dto/short-list.js'

export class ListCoverageGapsDto extends IntersectionType(InMemoryPageDto, PeriodDto) {}
