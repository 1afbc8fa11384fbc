import type { ProxySettings } from '#outbound/settings'
import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { backoffDelay, withTimeout } from '#async'
import type { VendorClock } from '../vendor-clock.js'
import { getCommandPath, restCommands } from '../wire/commands.js'
import { classifyErrorCode, vendorErrorCodes } from '../wire/error-codes.js'
import { signUserSig } from '../wire/user-sig.js'
import { type RawVendorResult, isConfigurationFault, parseVendorResponse, type VendorResult } from './vendor-response.js'
import { createCircuitBreaker } from './circuit-breaker.js'
import { type ConfigurationFault, createConfigurationFaultTracker } from './configuration-faults.js'
import { type CallPermitResult, createRateLimiter, type CallPermit } from './rate-limiter.js'
import { createTransport, shutdownAbortReason } from './transport.js'

const maxThrottledRetries = 3
const maxReadRetries = 2

/**
 * Returns the number of retries allowed for each kind of failure. If the outcome is unknown, only reads are retried, because a write may
 * already have taken effect. If the call was throttled or its signature was rejected, it had no effect, so writes are retried too.
 */
const createRetryBudget = (isRead: boolean) => ({ throttled: maxThrottledRetries, unknown: isRead ? maxReadRetries : 0, renewals: 1 })

/**
 * Decides whether to retry, and deducts the retry from the budget. Returns the delay and whether to renew the UserSig, or undefined to
 * give up.
 */
const planRetry = (
  { outcome, vendor }: VendorResult,
  budget: ReturnType<typeof createRetryBudget>,
): { readonly waitMs: number; readonly renew?: true } | undefined => {
  const code = vendor?.errorCode ?? 0
  if (outcome === 'unknown' && (budget.unknown -= 1) >= 0) {
    return { waitMs: withJitter(backoffDelay(maxReadRetries - budget.unknown, { initialMs: 100 })) }
  }
  if (outcome === 'throttled' && (budget.throttled -= 1) >= 0) {
    return { waitMs: getThrottledDelay(code, backoffDelay(maxThrottledRetries - budget.throttled, { initialMs: 200 })) }
  }
  const isSignatureError = outcome === 'configuration' && ['resign', 'ambiguous'].includes(classifyErrorCode(code))
  return isSignatureError && (budget.renewals -= 1) >= 0 ? { waitMs: 0, renew: true } : undefined
}

/**
 * Returns the delay before retrying a throttled call. Two errors have their own delays: 100012 (the same room ID was created less than a
 * second ago) and 70050 (the UserSig is blocked for a minute after repeated failures).
 */
const getThrottledDelay = (code: number, defaultDelayMs: number): number => {
  if (code === vendorErrorCodes.userSigRefusedTooOften) {
    return 60_000
  }
  return withJitter(code === vendorErrorCodes.createdTooOften ? Math.max(1000, defaultDelayMs) : defaultDelayMs)
}

/** Adds up to 25% of random jitter, so that calls that were throttled together do not all retry at the same time. */
const withJitter = (ms: number): number => ms * (1 + Math.random() / 4)

export interface LiveEngineSettings {
  /**
   * The vendor's API URL, such as `https://adminapisgp.im.qcloud.com`. It depends on the application's region (see
   * https://trtc.io/document/63398).
   */
  readonly baseUrl: string
  readonly sdkAppId: number
  readonly adminAccount: string
  readonly secretKey: string
  /** The timeout for a response, which is also the deadline for starting a retry. The vendor can take up to 3000 ms to respond. */
  readonly timeoutMs: number
  /** The maximum calls per second to each API. Defaults to 200, the vendor's limit per application (see https://trtc.io/document/63398). */
  readonly rateLimit?: number
  readonly proxy?: ProxySettings | undefined
  /** The clock for UserSig timestamps, in Unix milliseconds. */
  readonly now?: () => number
  /** Receives the `Date` of each response. */
  readonly vendorClock?: VendorClock
  /** Called after every attempt, including retries and attempts that got no response. */
  readonly onAttempt?: (command: string, outcome: VendorResult['outcome'], durationMs: number) => void
  /** Called when a call is dropped without being sent, because the queue is full (`busy`) or the vendor is unreachable (`away`). */
  readonly onNotSent?: (command: string, cause: 'busy' | 'away') => void
  /** Called when the vendor reports a configuration error, at most once per minute for each error code. */
  readonly onConfigurationFault?: (fault: ConfigurationFault) => void
}

interface CallOptions {
  readonly isRead: boolean
  /** Gives the call a lower priority than foreground calls. */
  readonly background?: boolean
  /** A rate limiter slot that was reserved in advance. If omitted, the call reserves a slot itself. */
  readonly permit?: CallPermit | undefined
}

/** The maximum time that a call may wait in the rate limiter's queue. If the wait were longer, the caller would time out first. */
export const maxQueueMs = 2000
/** The maximum time that a call waits for the circuit breaker to check whether the vendor is reachable again. */
const maxProbeMs = 2000
/**
 * The vendor's rate limit for `get_room_list` (see https://trtc.io/document/63405). All other APIs that we call allow 200 calls per second.
 */
const listCallsPerSecond = 10
/** One day, the shortest UserSig lifetime that the vendor recommends (see https://trtc.io/document/69883). */
const userSigLifetimeSeconds = 86_400
/** The request body of the circuit breaker's health check. The room does not exist, but any response shows that the vendor is reachable. */
const probeBody = { RoomId: 'room-ledger-health' }

export type VendorCaller = ReturnType<typeof createVendorCaller>

/**
 * Creates the layer that signs, rate-limits, and retries vendor calls.
 * @throws TypeError if `baseUrl` is not a URL
 */
export const createVendorCaller = (settings: LiveEngineSettings) => {
  const { sdkAppId, adminAccount, secretKey, timeoutMs, rateLimit = 200, now = Date.now } = settings
  const transport = createTransport(settings.baseUrl, timeoutMs, settings.proxy, settings.vendorClock)
  const faults = createConfigurationFaultTracker(settings.onConfigurationFault, now)
  const breaker = createCircuitBreaker()
  const limiters = new Map<string, ReturnType<typeof createRateLimiter>>()
  const shutdownController = new AbortController()
  let inFlight = 0
  let lastFailure: CallFailure | undefined
  let cachedSig: { readonly time: number; readonly userSig: string } | undefined

  /**
   * Returns the UserSig (the vendor's request signature). It is reusable (see https://trtc.io/document/63398) and cached for half of its
   * lifetime.
   */
  const currentUserSig = (): string => {
    const time = Math.floor(now() / 1000)
    // Also renew the signature if the clock was set back, because its issue time would then be in the future.
    if (!cachedSig || time < cachedSig.time || time - cachedSig.time >= userSigLifetimeSeconds / 2) {
      cachedSig = { time, userSig: signUserSig({ sdkAppId, identifier: adminAccount, secretKey, time, expire: userSigLifetimeSeconds }) }
    }
    return cachedSig.userSig
  }

  const attempt = async (command: string, body: string, remainingMs: number, isProbe = false): Promise<RawVendorResult> => {
    const userSig = currentUserSig()
    const query = new URLSearchParams({
      sdkappid: String(sdkAppId),
      identifier: adminAccount,
      usersig: userSig,
      random: String(randomInt(2 ** 32)),
      contenttype: 'json',
    })
    const signal = AbortSignal.any([shutdownController.signal, AbortSignal.timeout(Math.max(1, Math.ceil(remainingMs)))])
    const startedAt = performance.now()
    inFlight += 1
    const httpResult = await transport.post(`${getCommandPath(command)}?${query}`, body, signal)
    inFlight -= 1
    if (httpResult.ok || !indicatesOutage(httpResult.cause)) {
      breaker.recordSuccess()
    } else {
      breaker.recordFailure(isProbe)
    }
    const result = parseVendorResponse(httpResult, [userSig, secretKey])
    if (result.outcome !== 'ok' && result.outcome !== 'refused') {
      const cause = 'cause' in result ? result.cause : result.outcome
      const errorCode = result.vendor?.errorCode
      lastFailure = { at: new Date(now()).toISOString(), command, cause, ...(errorCode !== undefined && { errorCode }) }
    }
    settings.onAttempt?.(command, result.outcome, performance.now() - startedAt)
    return result
  }
  /** Reserves a slot in the rate limiter of this API. Unlike `reserveCall`, this ignores the circuit breaker. */
  const reserve = (command: string, background: boolean): CallPermitResult => {
    const perSecond = command === restCommands.getRoomList ? Math.min(listCallsPerSecond, rateLimit) : rateLimit
    if (!limiters.has(command)) {
      limiters.set(command, createRateLimiter(perSecond, maxQueueMs, shutdownController.signal))
    }
    return limiters.get(command)!.reserve(background)
  }
  const probe = async (): Promise<void> => {
    const { permit } = reserve(restCommands.getRoomInfo, false)
    if ((await permit?.take()) === 'go') {
      await attempt(restCommands.getRoomInfo, JSON.stringify(probeBody), timeoutMs, true)
    } else {
      breaker.recordFailure(true)
    }
  }
  /** Reserves a rate limiter slot for one call. See `LiveEngineClient.reserveCall`. */
  const reserveCall = async (command: string, background = false): Promise<CallPermitResult> => {
    if (breaker.claimProbe()) {
      await withTimeout(maxProbeMs, () => probe(), { fallback: undefined })
    }
    const reservation: CallPermitResult =
      breaker.state() === 'closed' ? reserve(command, background) : { refused: 'away', retryAfterMs: breaker.retryAfterMs() }
    if (reservation.refused) {
      settings.onNotSent?.(command, reservation.refused)
    }
    return reservation
  }
  /** Waits for the retry delay and then for the rate limiter. Returns false if the call cannot be retried. */
  const waitToRetry = async (command: string, waitMs: number, remainingMs: number, { isRead, background = false }: CallOptions) => {
    if (waitMs >= remainingMs) {
      return false
    }
    await sleep(waitMs, undefined, { signal: shutdownController.signal }).catch(() => undefined)
    // A write is retried even if the circuit breaker is open. The vendor has just rejected that write explicitly, so it is reachable.
    if (shutdownController.signal.aborted || (isRead && breaker.state() !== 'closed')) {
      return false
    }
    return (await reserve(command, background).permit?.take()) === 'go'
  }
  const callWithRetries = async (command: string, body: object, options: CallOptions): Promise<RawVendorResult> => {
    const text = JSON.stringify(body)
    const budget = createRetryBudget(options.isRead)
    const deadline = performance.now() + timeoutMs
    const getRemainingMs = (): number => deadline - performance.now()
    for (;;) {
      // A write always gets the full timeout, even near the deadline, because aborting it early would leave its outcome unknown.
      const result = await attempt(command, text, options.isRead ? getRemainingMs() : timeoutMs)
      const retry = planRetry(result, budget)
      if (!retry || !(await waitToRetry(command, retry.waitMs, getRemainingMs(), options)) || getRemainingMs() <= 0) {
        return result
      }
      if (retry.renew) {
        cachedSig = undefined
      }
    }
  }

  return {
    reserveCall,
    /** Calls one vendor API. Failures that are safe to retry are retried until the deadline. */
    call: async (command: string, body: object, options: CallOptions): Promise<RawVendorResult> => {
      const reservation = options.permit ? { permit: options.permit } : await reserveCall(command, options.background)
      if (!reservation.permit) {
        return { outcome: 'held', cause: reservation.refused, retryAfterMs: reservation.retryAfterMs }
      }
      const permitOutcome = await reservation.permit.take()
      if (permitOutcome === 'cut') {
        return { outcome: 'unknown', cause: 'shutdown' }
      }
      if (permitOutcome === 'late') {
        settings.onNotSent?.(command, 'busy')
        return { outcome: 'held', cause: 'busy', retryAfterMs: 1000 }
      }
      const result = await callWithRetries(command, body, options)
      if (isConfigurationFault(result) && result.vendor) {
        faults.record(command, result.vendor)
      } else if (result.outcome === 'ok' || result.outcome === 'refused') {
        faults.clear(command)
      }
      return result
    },
    /**
     * Returns the client's current status:
     * - `breaker`: `open` if the vendor was recently unreachable and calls are not sent, or `probing` while one call checks whether it
     *   is back.
     * - `queues`: the number of queued calls for each command.
     * - `configurationFault`: the most recent unresolved configuration error.
     * - `lastFailure`: the most recent call that was throttled, hit a configuration error, or had an unknown outcome.
     */
    status: () => {
      const queues: Readonly<Record<string, number>> = Object.fromEntries(
        [...limiters].map(([command, limiter]) => [command, limiter.waiting()]),
      )
      return { breaker: breaker.state(), queues, inFlight, configurationFault: faults.last(), lastFailure }
    },
    getClockReading: transport.getClockReading,
    /** Aborts the calls in flight. These and all later calls return the outcome `unknown` with the cause `shutdown`. */
    cutOff: (): void => shutdownController.abort(shutdownAbortReason),
    /** Closes the connections after the calls in flight have finished. */
    close: transport.close,
  }
}

/** A vendor call that was throttled, hit a configuration error, or had an unknown outcome. */
export interface CallFailure {
  readonly at: string
  /** The vendor API that was called, such as `get_room_info`. */
  readonly command: string
  /** A stable identifier, such as `timeout`, `connection`, `http-502`, `throttled`, or `configuration`. */
  readonly cause: string
  readonly errorCode?: number
}

/**
 * Returns true if the failure indicates a network outage or an unresponsive server. Returns false for an unreadable response, and for a
 * call that was aborted by shutdown.
 */
const indicatesOutage = (cause: string): boolean => /^(timeout|connection|truncated-answer|http-5\d\d)$/.test(cause)
