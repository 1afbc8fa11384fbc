import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { backoffDelay } from '#async'
import { getCommandPath, restCommands } from '../wire/commands.js'
import { classifyErrorCode, vendorErrorCodes } from '../wire/error-codes.js'
import { signUserSig } from '../wire/user-sig.js'
import { type RawVendorResult, isConfigurationFault, parseVendorResponse, type VendorResult } from './vendor-response.js'
import { createCircuitBreaker } from './circuit-breaker.js'
import { type ConfigurationFault, createConfigurationFaultTracker } from './configuration-faults.js'
import { type CallAdmission, createRateLimiter, type CallPermit } from './rate-limiter.js'
import { createTransport, shutdownAbortReason } from './transport.js'

const maxThrottledRetries = 3
const maxReadRetries = 2

/**
 * The attempts that a call has left. Only reads are repeated when their outcome is unknown: a write that may have been done is never sent
 * twice. A call that the vendor refused undone (throttled, signature) may be sent again in either case.
 */
const newRetryBudget = (isRead: boolean) => ({ throttled: maxThrottledRetries, unknown: isRead ? maxReadRetries : 0, renewals: 1 })

/** The next step after an answer: try again after so many milliseconds, perhaps with a new UserSig; undefined: give up. */
const nextTry = (
  { outcome, vendor }: VendorResult,
  left: ReturnType<typeof newRetryBudget>,
): { readonly waitMs: number; readonly renew?: true } | undefined => {
  const code = vendor?.errorCode ?? 0
  if (outcome === 'unknown' && (left.unknown -= 1) >= 0) {
    return { waitMs: withJitter(backoffDelay(maxReadRetries - left.unknown, { initialMs: 100 })) }
  }
  if (outcome === 'throttled' && (left.throttled -= 1) >= 0) {
    return { waitMs: throttledWait(code, backoffDelay(maxThrottledRetries - left.throttled, { initialMs: 200 })) }
  }
  const isOfSignature = outcome === 'configuration' && ['resign', 'ambiguous'].includes(classifyErrorCode(code))
  return isOfSignature && (left.renewals -= 1) >= 0 ? { waitMs: 0, renew: true } : undefined
}

/** One room id may be created once a second (100012); a UserSig that was refused too often is barred for a minute (70050). */
const throttledWait = (code: number, usual: number): number => {
  if (code === vendorErrorCodes.userSigRefusedTooOften) {
    return 60_000
  }
  return withJitter(code === vendorErrorCodes.createdTooOften ? Math.max(1000, usual) : usual)
}

/** Up to a quarter more, so that callers who were turned away together do not come back together. */
const withJitter = (ms: number): number => ms * (1 + Math.random() / 4)

export interface LiveEngineSettings {
  /** For example `https://adminapisgp.im.qcloud.com`; the host depends on the application's region (trtc 63398). */
  readonly baseUrl: string
  readonly sdkAppId: number
  readonly adminAccount: string
  readonly secretKey: string
  /** For one answer, and until the last repetition of a call begins; the vendor itself takes up to 3000. */
  readonly timeoutMs: number
  /** Calls a second that may be made of each API; 200 by default, as the vendor allows an application (trtc 63398). */
  readonly rateLimit?: number
  /** Unix milliseconds; the clock that UserSigs are dated by. */
  readonly now?: () => number
  /** Called with every answer to a call, or the lack of one, and the milliseconds that it took; repetitions count. */
  readonly onAttempt?: (command: string, outcome: VendorResult['outcome'], tookMs: number) => void
  /** Called for every call that was not made. */
  readonly onNotSent?: (command: string, cause: 'busy' | 'away') => void
  /** Called with what is wrong with the configuration: for each code at most once a minute. */
  readonly onConfigurationFault?: (fault: ConfigurationFault) => void
}

interface CallOptions {
  readonly isRead: boolean
  /** Lets the others go first. */
  readonly background?: boolean
  /** The place that was given to this call; without one it asks for its own. */
  readonly permit?: CallPermit | undefined
}

/** Milliseconds that a call may wait for its turn: after that its caller has given up. */
export const maxQueueMs = 2000
/** Milliseconds that a call waits to hear whether the vendor is back. */
const maxProbeMs = 2000
/** The vendor's own limit on pages of the list (trtc 63405); on all others that we call it is 200. */
const listPerSecond = 10
/** A day: the least that the vendor recommends (trtc 69883). */
const userSigSeconds = 86_400
/** A room that does not exist: read where it only matters whether an answer comes. */
const noRoom = { RoomId: 'room-ledger-health' }

export type VendorCaller = ReturnType<typeof createVendorCaller>

/** @throws TypeError when `baseUrl` is no URL. */
export const createVendorCaller = (settings: LiveEngineSettings) => {
  const { sdkAppId, adminAccount, secretKey, timeoutMs, rateLimit = 200, now = Date.now } = settings
  const transport = createTransport(settings.baseUrl, timeoutMs)
  const faults = createConfigurationFaultTracker(settings.onConfigurationFault, now)
  const breaker = createCircuitBreaker()
  const limiters = new Map<string, ReturnType<typeof createRateLimiter>>()
  const cut = new AbortController()
  let inFlight = 0
  let lastFailure: CallFailure | undefined
  let signed: { readonly time: number; readonly userSig: string } | undefined

  /** The vendor lets a UserSig be used until it expires (trtc 63398): it is kept for half of its life. */
  const currentUserSig = (): string => {
    const time = Math.floor(now() / 1000)
    // A clock that was set back would make it look issued in the future.
    if (!signed || time < signed.time || time - signed.time >= userSigSeconds / 2) {
      signed = { time, userSig: signUserSig({ sdkAppId, identifier: adminAccount, secretKey, time, expire: userSigSeconds }) }
    }
    return signed.userSig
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
    const signal = AbortSignal.any([cut.signal, AbortSignal.timeout(Math.max(1, Math.ceil(remainingMs)))])
    const startedAt = performance.now()
    inFlight += 1
    const transported = await transport.post(`${getCommandPath(command)}?${query}`, body, signal)
    inFlight -= 1
    if (transported.ok || !meansAway(transported.cause)) {
      breaker.recordSuccess()
    } else {
      breaker.recordFailure(isProbe)
    }
    const answer = parseVendorResponse(transported, [userSig, secretKey])
    if (answer.outcome !== 'ok' && answer.outcome !== 'refused') {
      const cause = 'cause' in answer ? answer.cause : answer.outcome
      const errorCode = answer.vendor?.errorCode
      lastFailure = { at: new Date(now()).toISOString(), command, cause, ...(errorCode !== undefined && { errorCode }) }
    }
    settings.onAttempt?.(command, answer.outcome, performance.now() - startedAt)
    return answer
  }
  /** Each API has a queue of its own. Unlike `admit`, this does not ask whether the vendor is available. */
  const reserve = (command: string, background: boolean): CallAdmission => {
    const perSecond = command === restCommands.getRoomList ? Math.min(listPerSecond, rateLimit) : rateLimit
    if (!limiters.has(command)) {
      limiters.set(command, createRateLimiter(perSecond, maxQueueMs, cut.signal))
    }
    return limiters.get(command)!.reserve(background)
  }
  const probe = async (): Promise<void> => {
    const { permit } = reserve(restCommands.getRoomInfo, false)
    if ((await permit?.take()) === 'go') {
      await attempt(restCommands.getRoomInfo, JSON.stringify(noRoom), timeoutMs, true)
    } else {
      breaker.recordFailure(true)
    }
  }
  /** Asks for a place for one call: see `LiveEngine.admit`. */
  const admit = async (command: string, background = false): Promise<CallAdmission> => {
    if (breaker.claimProbe()) {
      await Promise.race([probe(), sleep(maxProbeMs, undefined, { ref: false })])
    }
    const admission: CallAdmission =
      breaker.state() === 'closed' ? reserve(command, background) : { refused: 'away', retryAfterMs: breaker.retryAfterMs() }
    if (admission.refused) {
      settings.onNotSent?.(command, admission.refused)
    }
    return admission
  }
  /** Waits before another try, and for its turn; false where there can be none. */
  const mayRepeat = async (command: string, waitMs: number, remainingMs: number, { isRead, background = false }: CallOptions) => {
    if (waitMs >= remainingMs) {
      return false
    }
    await sleep(waitMs, undefined, { signal: cut.signal }).catch(() => undefined)
    // A write is only repeated after the vendor has turned it away, so it is there.
    if (cut.signal.aborted || (isRead && breaker.state() !== 'closed')) {
      return false
    }
    return (await reserve(command, background).permit?.take()) === 'go'
  }
  const callWithRetries = async (command: string, body: object, options: CallOptions): Promise<RawVendorResult> => {
    const text = JSON.stringify(body)
    const left = newRetryBudget(options.isRead)
    const deadline = performance.now() + timeoutMs
    const remaining = (): number => deadline - performance.now()
    for (;;) {
      // A write that is cut off by the deadline has an unknown outcome, where the vendor would have said it a moment later.
      const answer = await attempt(command, text, options.isRead ? remaining() : timeoutMs)
      const next = nextTry(answer, left)
      if (!next || !(await mayRepeat(command, next.waitMs, remaining(), options)) || remaining() <= 0) {
        return answer
      }
      if (next.renew) {
        signed = undefined
      }
    }
  }

  return {
    admit,
    /** Calls one command of the vendor, within a deadline and with as many tries as are safe. */
    call: async (command: string, body: object, options: CallOptions): Promise<RawVendorResult> => {
      const admission = options.permit ? { permit: options.permit } : await admit(command, options.background)
      if (!admission.permit) {
        return { outcome: 'held', cause: admission.refused, retryAfterMs: admission.retryAfterMs }
      }
      const taken = await admission.permit.take()
      if (taken === 'cut') {
        return { outcome: 'unknown', cause: 'shutdown' }
      }
      if (taken === 'late') {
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
     * How the vendor looks from here. `breaker`: `open` = it could not be reached of late and no call is made; `probing` = one call
     * finds out whether it is back. `queues`: calls that wait for their turn, by command. `configurationFault`: the newest that holds.
     * `lastFailure`: of a call that the vendor neither carried out nor refused.
     */
    status: () => {
      const queues: Readonly<Record<string, number>> = Object.fromEntries(
        [...limiters].map(([command, limiter]) => [command, limiter.waiting()]),
      )
      return { breaker: breaker.state(), queues, inFlight, configurationFault: faults.last(), lastFailure }
    },
    /** Waits no longer for answers: calls in flight, and any made later, end as `unknown` with the cause `shutdown`. */
    cutOff: (): void => cut.abort(shutdownAbortReason),
    /** Waits for the calls in flight. */
    close: transport.close,
  }
}

/** A call that was throttled, met a fault of the configuration, or got no clear answer. */
export interface CallFailure {
  readonly at: string
  /** The vendor's API, e.g. `get_room_info`. */
  readonly command: string
  /** In one stable word: `timeout`, `connection`, `http-502`, `throttled`, `configuration`, … */
  readonly cause: string
  readonly errorCode?: number
}

/** Signs of a line that is lost or a host that hangs; not of an answer that we do not understand, nor of our own stop. */
const meansAway = (cause: string): boolean => /^(timeout|connection|truncated-answer|http-5\d\d)$/.test(cause)
