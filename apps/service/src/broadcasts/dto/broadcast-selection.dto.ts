import { OptionalString, OptionalTimeOrDate } from '../../common/dto/query-fields.js'
import type { ApiErrorResult } from '../../common/errors/refusals.js'

/** The filters shared by the broadcast list and summary endpoints. */
export class BroadcastFilterDto {
  @OptionalTimeOrDate('Only broadcasts that had not ended by this time.')
  from?: string

  @OptionalTimeOrDate('Only broadcasts that started before this time.')
  to?: string

  @OptionalString(Infinity, 'Only broadcasts that this account owned for at least part of the time.')
  owner?: string

  @OptionalString(48, 'Only broadcasts in this room.')
  roomId?: string
}

/** Returns a validation error if the time range is empty or reversed. */
export const validateTimeRange = ({ from, to }: BroadcastFilterDto): ApiErrorResult | undefined => {
  if (from !== undefined && to !== undefined && from >= to) {
    return { refused: 'bad-field', field: 'to', message: 'must be later than from' }
  }
  return undefined
}
