import { problemForVendorCode, type VendorFailure } from '#live-engine'
import { Problem, type ProblemOptions } from '#platform'
import type { VendorAnswer } from '#room'

const unclearResponse = { type: 'vendor-unclear', detail: 'The vendor did not return a usable response.', retryAfter: 5 } as const

/**
 * Converts a vendor error to a problem. Its error code selects the type (default: `vendor-unclear`), and its message becomes
 * the detail.
 */
export const toVendorProblem = (vendor: VendorAnswer | undefined, extra: Pick<ProblemOptions, 'operationId' | 'headers'> = {}): Problem => {
  if (vendor?.errorCode === undefined) {
    return new Problem({ ...unclearResponse, ...extra })
  }
  const { type, retryAfter } = problemForVendorCode(vendor.errorCode)
  if (type === 'vendor-unclear') {
    return new Problem({ ...unclearResponse, vendor, ...extra })
  }
  return new Problem({
    type,
    detail: vendor.errorInfo || `The vendor rejected the request with code ${vendor.errorCode}.`,
    vendor,
    retryAfter,
    ...extra,
  })
}

/**
 * Converts a failed vendor read to a problem. `held` means that our rate limiter or circuit breaker blocked the call before it
 * was sent.
 */
export const toVendorFailureProblem = (failure: VendorFailure): Problem => {
  if (failure.outcome !== 'held') {
    return toVendorProblem(failure.vendor)
  }
  const problemsByCause = {
    busy: { type: 'too-many-requests', detail: 'Too many vendor calls are already queued. Nothing was written.' },
    away: { type: 'vendor-away', detail: 'The vendor is currently unreachable. Nothing was written.' },
  } as const
  return new Problem({ ...problemsByCause[failure.cause], retryAfter: failure.retryAfterMs / 1000 })
}
