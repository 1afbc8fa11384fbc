import type { ApiErrorResult } from '../errors/refusals.js'

type TimeRanges = Readonly<Partial<Record<'from' | 'to' | 'endedFrom' | 'endedTo', string>>>

/** Returns a validation error if a time range is empty or reversed. */
export const validateTimeRange = ({ from, to, endedFrom, endedTo }: TimeRanges): ApiErrorResult | undefined => {
  if (from !== undefined && to !== undefined && from >= to) {
    return { refused: 'bad-field', field: 'to', message: 'must be later than from' }
  }
  if (endedFrom !== undefined && endedTo !== undefined && endedFrom >= endedTo) {
    return { refused: 'bad-field', field: 'endedTo', message: 'must be later than endedFrom' }
  }
  return undefined
}
