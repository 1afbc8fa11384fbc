import type { ApiErrorResult } from '../errors/refusals.js'

/** Returns a validation error if the time range is empty or reversed. */
export const validateTimeRange = ({ from, to }: { readonly from?: string; readonly to?: string }): ApiErrorResult | undefined => {
  if (from !== undefined && to !== undefined && from >= to) {
    return { refused: 'bad-field', field: 'to', message: 'must be later than from' }
  }
  return undefined
}
