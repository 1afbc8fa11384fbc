// Validation that the DTO decorators cannot express. Each function returns an error result, or undefined if the input is valid.
import type { ApiErrorResult } from '../common/errors/refusals.js'
import { validateRoomId } from '../common/path-parameter.js'

export const invalidFieldError = (field: string, message: string): ApiErrorResult => ({ refused: 'bad-field', field, message })

export const checkRoomId = (roomId: string): ApiErrorResult | undefined => {
  const message = validateRoomId(roomId)
  return message === undefined ? undefined : invalidFieldError('roomId', message)
}

export const checkTimeRange = ({
  from,
  to,
}: {
  readonly from?: string | undefined
  readonly to?: string | undefined
}): ApiErrorResult | undefined =>
  from !== undefined && to !== undefined && from >= to ? invalidFieldError('to', 'must be later than from') : undefined

interface TreeSizeLimits {
  readonly min: number
  readonly max: number
  /** Explains why the minimum applies. It is appended to the error message if the tree size is too small. */
  readonly reasonForMin: string
}

export const checkTreeSize = (field: string, size: number, { min, max, reasonForMin }: TreeSizeLimits): ApiErrorResult | undefined => {
  if (size >= min && size <= max) {
    return undefined
  }
  const range = `must be from ${min} to ${max}`
  return { refused: 'out-of-range', field, message: size < min ? `${range}: ${reasonForMin}` : range }
}
