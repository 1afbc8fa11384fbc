import { IntersectionType } from '@nestjs/swagger'
import { initiators, type Initiator } from '#room'
import { CsvFormatDto } from '../../common/dto/csv.dto.js'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { OptionalString, QueryEnumList } from '../../common/dto/query-fields.js'
import { CountDto, PageDto } from '../../common/dto/read.dto.js'
import { OptionalRoomId } from '../../common/dto/room-id-field.js'
import { PeriodDto } from '../../common/dto/period.dto.js'

export class ListOwnerChangesDto extends IntersectionType(PageDto, CountDto, PeriodDto, CsvFormatDto) {
  @OptionalRoomId('Only changes in this room.')
  roomId?: string

  @OptionalString(Infinity, 'Only changes whose `from`, `to`, or `lastKnownOwner` is this account.')
  account?: string

  @OptionalString(
    Infinity,
    'Only changes made by this vendor account, requested with the credential that has this ID or name, or requested on behalf of this person.',
  )
  by?: string

  @QueryEnumList(initiators, 'Only changes with one of these initiators. Outside actions are `other`')
  initiator?: Initiator[]

  @OptionalEnum(['desc', 'asc'], '`desc` (the default) lists the newest change first.')
  order?: 'desc' | 'asc'
}
