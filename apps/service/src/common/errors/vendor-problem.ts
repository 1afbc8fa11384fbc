import { getProblemTypeForVendorCode, type VendorFailure } from '#live-engine'
import { Problem, type ProblemOptions } from '#platform'
import type { VendorAnswer } from '#room'

const unclearResponse = { type: 'vendor-unclear', detail: 'The vendor did not return a usable response.', retryAfter: 5 } as const

/**
 * Converts a vendor error to an HTTP error. The vendor's error code determines the problem type (default: `vendor-unclear`), and the
 * vendor's message is used as the `detail` field.
 */
export const describeVendorError = (vendor: VendorAnswer | undefined): ProblemOptions => {
  if (vendor?.errorCode === undefined) {
    return unclearResponse
  }
  const { type, retryAfter } = getProblemTypeForVendorCode(vendor.errorCode)
  if (type === 'vendor-unclear') {
    return { ...unclearResponse, vendor }
  }
  return { type, detail: vendor.errorInfo || `The vendor rejected the request with code ${vendor.errorCode}.`, vendor, retryAfter }
}

/**
 * Converts a failed read request to the vendor into an HTTP error. The outcome `held` means that the request was never sent, because
 * our rate limiter or circuit breaker blocked it.
 */
export const toVendorFailureProblem = (failure: VendorFailure): Problem => {
  if (failure.outcome !== 'held') {
    return new Problem(describeVendorError(failure.vendor))
  }
  const problemsByCause = {
    busy: { type: 'too-many-requests', detail: 'Too many vendor calls are already queued. Nothing was written.' },
    away: { type: 'vendor-away', detail: 'The vendor is currently unreachable. Nothing was written.' },
  } as const
  return new Problem({ ...problemsByCause[failure.cause], retryAfter: failure.retryAfterMs / 1000 })
}
