import { IntersectionType } from '@nestjs/swagger'
import type { OperationStatus } from '#room'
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

export class ListOperationsDto extends IntersectionType(PageDto, OperationFiltersDto, CountDto) {}
