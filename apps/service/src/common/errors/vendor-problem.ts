import { problemForVendorCode, type VendorFailure } from '#live-engine'
import { Problem, type ProblemOptions } from '#platform'
import type { VendorAnswer } from '#room'

const unclear = { type: 'vendor-unclear', detail: 'The vendor gave no clear answer.', retryAfter: 5 } as const

/**
 * The problem for a refusal of the vendor: by its code (contract §2) and in its words. Without a code the answer counts as unclear.
 */
export const toVendorProblem = (vendor: VendorAnswer | undefined, more: Pick<ProblemOptions, 'operationId' | 'headers'> = {}): Problem => {
  if (vendor?.errorCode === undefined) {
    return new Problem({ ...unclear, ...more })
  }
  const { type, retryAfter } = problemForVendorCode(vendor.errorCode)
  if (type === 'vendor-unclear') {
    return new Problem({ ...unclear, vendor, ...more })
  }
  return new Problem({ type, detail: vendor.errorInfo || `The vendor refused with code ${vendor.errorCode}.`, vendor, retryAfter, ...more })
}

/** The problem for a look that the vendor did not answer, or that was not made: because of our own limit, or since it cannot be reached. */
export const toVendorFailureProblem = (failure: VendorFailure): Problem => {
  if (failure.outcome !== 'held') {
    return toVendorProblem(failure.vendor)
  }
  const held = {
    busy: { type: 'too-many-requests', detail: 'Too many calls to the vendor wait for their turn already; nothing was written.' },
    away: { type: 'vendor-away', detail: 'The vendor cannot be reached at the moment; nothing was written.' },
  } as const
  return new Problem({ ...held[failure.cause], retryAfter: failure.retryAfterMs / 1000 })
}
