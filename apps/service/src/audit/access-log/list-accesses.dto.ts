import { CsvFormatDto } from '../../common/dto/csv.dto.js'
import { OptionalString, OptionalTime, QueryBoolean, QueryInteger } from '../../common/dto/query-fields.js'
import { OptionalRoomId } from '../../common/dto/room-id-field.js'

export class ListAccessLogDto extends CsvFormatDto {
  @OptionalString(Infinity, 'Return only requests made with the credential that has this ID or name.')
  by?: string

  @OptionalString(128, 'Return only requests made on behalf of this person.')
  onBehalfOf?: string

  @OptionalRoomId('Return only requests with this room ID in their path or query string.')
  roomId?: string

  @OptionalTime('Return only requests recorded at or after this time.')
  from?: string

  @OptionalTime('Return only requests recorded before this time.')
  to?: string

  @QueryBoolean('Whether to include requests that the console sends automatically on page load. Default: false.')
  automatic?: boolean

  @QueryInteger(1, 500, 'Maximum number of items to return, from 1 to 500. Default: 50 for JSON, and all items for CSV.')
  limit?: number

  @OptionalString(200, 'The `nextCursor` of the previous page. JSON only.')
  cursor?: string
}
