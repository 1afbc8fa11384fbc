import { IntersectionType } from '@nestjs/swagger'
import { requestTypes, type OperationKind, type OperationStatus } from '#room'
import { CsvFormatDto } from '../../common/dto/csv.dto.js'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { PeriodDto } from '../../common/dto/period.dto.js'
import { OptionalString, OptionalTime, QueryBoolean, QueryEnumList } from '../../common/dto/query-fields.js'
import { CountDto, PageDto } from '../../common/dto/read.dto.js'
import { OptionalRoomId } from '../../common/dto/room-id-field.js'

class OperationFiltersDto {
  @QueryEnumList(['requested', 'accepted', 'confirmed', 'rejected', 'unresolved'], 'Only operations with one of these statuses')
  status?: OperationStatus[]

  @OptionalRoomId('Only operations on this room.')
  roomId?: string

  @OptionalString(255, 'Only operations requested by the credential with this ID, or by the signed-in person with this name.')
  requestedBy?: string

  @OptionalString(128, 'Only operations requested on behalf of this person.')
  onBehalfOf?: string

  @OptionalTime('Only operations requested at or after this time.')
  since?: string

  @QueryBoolean(
    '`false` leaves out the throttled attempts whose retry succeeded, and `true` lists only those. A retry is the same command from the same requester, within an hour and 100 operations of the room.',
  )
  retried?: boolean
}

class CommandReviewDto {
  @QueryEnumList(Object.keys(requestTypes), 'Only operations of one of these kinds')
  kind?: OperationKind[]

  @OptionalEnum(['room'], "`room` adds the room's `owner` and `roomName` just before each command. A CSV file always has them.")
  include?: 'room'
}

// Generated clients pass parameters by position, so new parameters come last.
export class ListOperationsDto extends IntersectionType(
  PageDto,
  OperationFiltersDto,
  CountDto,
  CommandReviewDto,
  PeriodDto,
  CsvFormatDto,
) {}
