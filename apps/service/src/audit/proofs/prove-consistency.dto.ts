import { QueryInteger } from '../../common/dto/query-fields.js'

export class ProveConsistencyDto {
  @QueryInteger(1, Number.MAX_SAFE_INTEGER, 'Size of the earlier tree. Returns 400 if omitted.')
  from?: number

  @QueryInteger(1, Number.MAX_SAFE_INTEGER, 'Size of the later tree. Default: the size of the latest checkpoint.')
  to?: number
}
