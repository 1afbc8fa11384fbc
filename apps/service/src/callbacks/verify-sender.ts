import { hash, timingSafeEqual } from 'node:crypto'
import type { FastifyRequest } from 'fastify'
import { createCallbackVerifier, type SenderRefusal, type VerifiedSender } from '#live-engine'
import { isIpInRanges, Problem, type ProblemOptions, type Settings } from '#platform'

/**
 * Checks the IP address, the path secret, `SdkAppid`, and `Sign`, in that order. It needs only the URL, not the body.
 * @throws Problem 400, 401, or 403.
 */
export type SenderVerifier = (request: FastifyRequest) => VerifiedSender

export const createSenderVerifier = (settings: Settings['live']): SenderVerifier => {
  const { callbackAllowedIps, callbackPathSecret } = settings
  const verifyQuery = createCallbackVerifier(settings)
  return ({ ip, params, query }) => {
    if (callbackAllowedIps && !isIpInRanges(callbackAllowedIps, ip)) {
      throw new Problem({ type: 'forbidden', detail: 'Callbacks from this address are not accepted.' })
    }
    const { pathSecret = '' } = params as { readonly pathSecret?: string }
    if (!secretsMatch(callbackPathSecret ?? '', pathSecret)) {
      throw new Problem({ type: 'forbidden', detail: 'Callbacks are not accepted at this path.' })
    }
    const sender = verifyQuery(query as Readonly<Record<string, unknown>>, Date.now())
    if (sender.refused) {
      throw problemFor(sender)
    }
    return sender
  }
}

const problemsByRefusal: Readonly<Record<Exclude<SenderRefusal['refused'], 'doubled'>, ProblemOptions>> = {
  'other-application': { type: 'forbidden', detail: 'SdkAppid is missing, or is not that of this ledger.' },
  'sign-missing': { type: 'unauthorized', detail: 'Sign and RequestTime are required: callback authentication is on.' },
  'sign-stale': { type: 'unauthorized', detail: 'RequestTime is more than 60 seconds off: check both clocks.' },
  'sign-old': {
    type: 'unauthorized',
    detail: 'This Sign was first seen more than 60 seconds ago. The clock of its sender is ahead.',
  },
  'sign-wrong': { type: 'unauthorized', detail: 'Sign does not match any callback token.' },
}

const problemFor = (refusal: SenderRefusal): Problem => {
  if (refusal.refused !== 'doubled') {
    return new Problem(problemsByRefusal[refusal.refused])
  }
  const errors = { [refusal.parameter]: ['comes twice'] }
  return new Problem({ type: 'invalid-request', detail: 'A query parameter comes twice.', errors })
}

/** Compares digests in constant time, so that the response time reveals neither the secret nor its length. */
const secretsMatch = (expected: string, actual: string): boolean =>
  (expected === '' && actual === '') || timingSafeEqual(sha256(expected), sha256(actual))

const sha256 = (value: string): Buffer => hash('sha256', value, 'buffer')
