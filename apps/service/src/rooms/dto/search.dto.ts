import { RequiredString } from '../../common/dto/body-fields.js'
import { QueryInteger } from '../../common/dto/query-fields.js'

export class SearchDto {
  @RequiredString(200, "Words from a room's ID, name, or owner, or a full operation ID.")
  q: string

  @QueryInteger(1, 50, 'Maximum number of results, from 1 to 50. Applies separately to rooms and accounts. Default: 8.')
  limit?: number
}
