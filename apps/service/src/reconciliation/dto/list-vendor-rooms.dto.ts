import { OptionalString, QueryInteger } from '../../common/dto/query-fields.js'

export class ListVendorRoomsDto {
  @QueryInteger(1, 500, 'Maximum number of items to return, from 1 to 500. The vendor returns at most 20 per page.')
  limit?: number

  @OptionalString(400, 'The `nextCursor` of the previous page.')
  cursor?: string
}
