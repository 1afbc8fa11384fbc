import { QueryBoolean } from '../../common/dto/query-fields.js'

export class GetFeedStatusDto {
  @QueryBoolean('Waits up to 5 s until the counted `rewrites` have finished, and otherwise responds with 503.')
  waitForRewrites?: boolean
}
