import { OptionalString, QueryInteger } from '../../common/dto/query-fields.js'

export class ListCheckpointsDto {
  @QueryInteger(1, 500, 'Maximum number of items to return, from 1 to 500. Default: 50.')
  limit?: number

  @OptionalString(200, 'The `nextCursor` of the previous page.')
  cursor?: string
}
