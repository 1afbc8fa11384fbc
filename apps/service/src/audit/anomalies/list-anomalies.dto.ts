import { IntersectionType } from '@nestjs/swagger'
import { anomalyKinds } from '#room'
import { CsvFormatDto } from '../../common/dto/csv.dto.js'
import { OptionalTime, QueryBoolean, QueryEnumList, QueryInteger } from '../../common/dto/query-fields.js'
import { PageDto } from '../../common/dto/read.dto.js'
import { OptionalRoomId } from '../../common/dto/room-id-field.js'

const maxLateMs = 366 * 24 * 3600 * 1000

export class RoutineAnomalyFilterDto {
  @QueryBoolean(
    'Include only routine (true) or non-routine (false) anomalies. An anomaly is routine if the operator owned the room at that time, or sent a command through this service. Default: both.',
  )
  routine?: boolean
}

class AnomalyFilterDto {
  @QueryEnumList(anomalyKinds, 'The kinds of anomaly to return. Default: all')
  kind?: string[]

  @OptionalRoomId('Return only anomalies for this room. Returns 404 if the room is not in the ledger.')
  roomId?: string

  @QueryBoolean('Return only reviewed (true) or unreviewed (false) anomalies. Default: both.')
  reviewed?: boolean

  @OptionalTime('Return only anomalies whose `knownAt` is at or after this time.')
  since?: string

  @OptionalTime('Return only anomalies whose `knownAt` is before this time.')
  until?: string

  @QueryInteger(0, maxLateMs, 'A callback is late if it arrives more than this many milliseconds after the change. Default: 60000.')
  lateMs?: number
}

export class ListAnomaliesDto extends IntersectionType(PageDto, AnomalyFilterDto, RoutineAnomalyFilterDto, CsvFormatDto) {}
