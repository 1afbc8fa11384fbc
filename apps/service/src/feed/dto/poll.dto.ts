import { QueryInteger } from '../../common/dto/query-fields.js'

const maxWaitSeconds = 30

export class PollDto {
  @QueryInteger(1, 500, 'Maximum number of events to return, from 1 to 500. Default: 50.')
  limit?: number

  @QueryInteger(0, maxWaitSeconds, 'Seconds to wait if no event is available yet, from 0 to 30. Default: 0.')
  wait?: number
}
