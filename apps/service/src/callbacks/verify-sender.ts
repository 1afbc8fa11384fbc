import { hash, timingSafeEqual } from 'node:crypto'
import type { FastifyRequest } from 'fastify'
import { createCallbackVerifier, type CallbackVerificationFailure, type VerifiedSender } from '#live-engine'
import { isIpInRanges, type ProblemOptions, type Settings } from '#platform'
import { SenderProblem } from './rejection-code.js'

/**
 * Authenticates a callback without reading its body. It checks the IP address, the path secret, `SdkAppid`, and `Sign`, in that order.
 * @throws Problem 400, 401, or 403.
 */
export type SenderVerifier = (request: FastifyRequest) => VerifiedSender

export const createSenderVerifier = (settings: Settings['live']): SenderVerifier => {
  const { callbackAllowedIps, callbackPathSecret, previousCallbackPathSecret } = settings
  const pathSecrets = [callbackPathSecret ?? '', previousCallbackPathSecret].filter((secret) => secret !== undefined)
  const verifyQuery = createCallbackVerifier(settings)
  return ({ ip, params, query }) => {
    if (callbackAllowedIps && !isIpInRanges(callbackAllowedIps, ip)) {
      // `room-ledger connect` recognizes this rejection by the words "from this address".
      throw new SenderProblem('ip-not-allowed', { type: 'forbidden', detail: 'Callbacks from this address are not accepted.' })
    }
    const { pathSecret = '' } = params as { readonly pathSecret?: string }
    if (!pathSecrets.some((secret) => secretsMatch(secret, pathSecret))) {
      throw new SenderProblem('wrong-path', { type: 'forbidden', detail: 'Callbacks are not accepted at this path.' })
    }
    const sender = verifyQuery(query as Readonly<Record<string, unknown>>, Date.now())
    if (sender.refused) {
      throw problemFor(sender)
    }
    return sender
  }
}

const problemsByRefusal: Readonly<Record<Exclude<CallbackVerificationFailure['refused'], 'doubled'>, ProblemOptions>> = {
  'other-application': { type: 'forbidden', detail: 'SdkAppid is missing or does not match the application of this ledger.' },
  'sign-missing': { type: 'unauthorized', detail: 'Sign and RequestTime are required, because callback authentication is enabled.' },
  'sign-stale': { type: 'unauthorized', detail: 'RequestTime differs from the server time by more than 60 seconds. Check both clocks.' },
  'sign-old': {
    type: 'unauthorized',
    detail: "This Sign value was first received more than 60 seconds ago. Either the request was replayed or the sender's clock is ahead.",
  },
  'sign-wrong': { type: 'unauthorized', detail: 'Sign does not match any callback token.' },
}

const problemFor = (refusal: CallbackVerificationFailure): SenderProblem => {
  if (refusal.refused !== 'doubled') {
    return new SenderProblem(refusal.refused, problemsByRefusal[refusal.refused])
  }
  const errors = { [refusal.parameter]: ['appears more than once'] }
  return new SenderProblem('repeated-parameter', { type: 'invalid-request', detail: 'A query parameter appears more than once.', errors })
}

/** Compares digests in constant time, so that the response time reveals neither the secret nor its length. */
const secretsMatch = (expected: string, actual: string): boolean =>
  (expected === '' && actual === '') || timingSafeEqual(sha256(expected), sha256(actual))

const sha256 = (value: string): Buffer => hash('sha256', value, 'buffer')
