import { hash, timingSafeEqual } from 'node:crypto'
import type { FastifyRequest } from 'fastify'
import { createCallbackVerifier, type SenderRefusal, type VerifiedSender } from '#live-engine'
import { isWithin, Problem, type ProblemParts, type Settings } from '#platform'

type Refused = Exclude<SenderRefusal['refused'], 'doubled'>

const refusals: Readonly<Record<Refused, ProblemParts>> = {
  'other-application': { type: 'forbidden', detail: 'SdkAppid is missing, or is not that of this ledger.' },
  'sign-missing': { type: 'unauthorized', detail: 'Sign and RequestTime are required: callback authentication is on.' },
  'sign-stale': { type: 'unauthorized', detail: 'RequestTime is more than 60 seconds off: check both clocks.' },
  'sign-old': {
    type: 'unauthorized',
    detail: 'This Sign was first seen more than 60 seconds ago. The clock of its sender is ahead.',
  },
  'sign-wrong': { type: 'unauthorized', detail: 'Sign does not match any callback token.' },
}

const toProblem = (refusal: SenderRefusal): Problem => {
  if (refusal.refused !== 'doubled') return new Problem(refusals[refusal.refused])
  const errors = { [refusal.parameter]: ['comes twice'] }
  return new Problem({ type: 'invalid-request', detail: 'A query parameter comes twice.', errors })
}

/**
 * Checks the sender of a callback before its body is read: address, path secret, application, `Sign`.
 * @returns what the query says of the callback
 * @throws Problem 400, 401 or 403
 */
export const createSenderCheck = (live: Settings['live']) => {
  const { callbackAllowedIps, callbackPathSecret } = live
  const verify = createCallbackVerifier(live)
  return ({ ip, params, query }: FastifyRequest): VerifiedSender => {
    if (callbackAllowedIps && !isWithin(callbackAllowedIps, ip))
      throw new Problem({ type: 'forbidden', detail: 'Callbacks from this address are not accepted.' })
    const { pathSecret = '' } = params as { readonly pathSecret?: string }
    if (!isSameText(callbackPathSecret ?? '', pathSecret))
      throw new Problem({ type: 'forbidden', detail: 'Callbacks are not accepted at this path.' })
    const sender = verify(query as Readonly<Record<string, unknown>>, Date.now())
    if (sender.refused) throw toProblem(sender)
    return sender
  }
}

/** Compares digests, so that the time reveals neither content nor length. */
const isSameText = (a: string, b: string): boolean => (a === '' && b === '') || timingSafeEqual(digest(a), digest(b))
const digest = (text: string): Buffer => hash('sha256', text, 'buffer')

/** A place among the callbacks in progress. */
export interface Place {
  /** The sender has its answer, or has disconnected. May be called repeatedly. */
  leave(): void
  /** Keeps the place until the work ends, even if the sender disconnects. */
  during<T>(work: Promise<T>): Promise<T>
}

export interface Admission {
  /** @param bytes of the expected body. @returns undefined if the limit is reached */
  enter(bytes: number): Place | undefined
}

export interface AdmissionLimits {
  readonly callbacks: number
  readonly bytes: number
}

/**
 * About as many callbacks as are written in half a second, and a size that fits in the memory of any machine. Without a limit,
 * callbacks that arrive faster than the disk writes would queue up until none is answered in time.
 */
export const usualLimits: AdmissionLimits = { callbacks: 500, bytes: 32 * 1024 * 1024 }

/** Before-hooks wait for a forward target instead of the store. Their separate limit keeps a slow store from blocking gifts. */
export const beforeHookLimits: AdmissionLimits = { callbacks: 2_000, bytes: 64 * 1024 * 1024 }

/** Counts the callbacks in progress, from before the body is read until the work ends. */
export const createAdmission = (limits: AdmissionLimits = usualLimits): Admission => {
  let callbacks = 0
  let total = 0
  return {
    enter: (bytes) => {
      if (callbacks >= limits.callbacks || (callbacks > 0 && total + bytes > limits.bytes)) return undefined
      callbacks += 1
      total += bytes
      let isTaken = true
      let isHere = true
      let works = 0
      const free = (): void => {
        if (!isTaken || isHere || works > 0) return
        isTaken = false
        callbacks -= 1
        total -= bytes
      }
      return {
        leave: () => {
          isHere = false
          free()
        },
        during: (work) => {
          works += 1
          return work.finally(() => {
            works -= 1
            free()
          })
        },
      }
    },
  }
}

/**
 * Lets the callbacks that came in one round of the event loop go on together, which takes less time than one after another. Of a
 * burst, the rest follows in later rounds, in order: it would block other requests and new connections, of which Node accepts one a round.
 *
 * @returns resolves when a callback may go on
 */
export const createRounds = (perRound: number): (() => Promise<void>) => {
  const waiting: (() => void)[] = []
  let isPlanned = false
  const beginRound = (): void => {
    // Planned before these callbacks ask for their commit: so those that come meanwhile share it.
    isPlanned = waiting.length > 0
    if (isPlanned) setImmediate(beginRound)
    // Refusing callbacks takes time too. The more wait, the more continue; otherwise a burst would be answered with refusals alone.
    for (const goOn of waiting.splice(0, Math.max(perRound, waiting.length / 2))) goOn()
  }
  return () => {
    if (!isPlanned) setImmediate(beginRound)
    isPlanned = true
    return new Promise((goOn) => waiting.push(goOn))
  }
}
