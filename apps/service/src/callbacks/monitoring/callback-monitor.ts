import type { FastifyRequest } from 'fastify'
import type { RunTracker } from '#ledger/coverage'
import type { Inbox } from '#ledger/inbox'
import { buildCallbackUrl, toCanonicalCommand, listRequiredCommands, testCallbackCommand, verifyCallbackSignature } from '#live-engine'
import { registerCounter, registerHistogram, createThrottledReporter, type Logger, type Problem, type Settings } from '#platform'
import type { Clock } from '../../infrastructure/clock.js'
import { getRejectionCode, type RejectionCode } from '../rejection-code.js'
import type { ReceivedCallbackLog } from './received-callback-log.js'
import { probeUserAgent } from './send-probe.js'

/**
 * The results are `recorded`, `duplicate`, `ignored`, `kept`, `quarantined`, and these four:
 * - `inbox`: the callback went to the inbox, and is recorded later.
 * - `test`: the CLI or the probe sent the callback.
 * - `refused`: the callback was not authenticated, was too large, or was not JSON.
 * - `failed`: the in-flight limit was reached, or neither the store nor the inbox took the callback.
 */
const callbacksTotal = registerCounter('live_callbacks_total', 'Callbacks received, by result', ['result'])

const callbackLag = registerHistogram(
  'room_ledger_callback_lag_seconds',
  "Time from the vendor's event time until the callback was recorded. Imported and replayed callbacks are excluded",
  [],
  [0.1, 0.3, 1, 3, 10, 30, 60, 300, 1800, 7200],
)

export interface ReceivedCallback {
  readonly at: string
  readonly command: string | undefined
  /** The sender's IP address, taking `TRUSTED_PROXIES` into account. */
  readonly sender: string
}

/** @schemaName RefusedCallback */
interface RejectedCallback extends ReceivedCallback {
  readonly status: number
  readonly reason: string
  readonly reasonCode: RejectionCode
}

interface CallbackResult {
  readonly kind: string
  /** When the event occurred according to the vendor, if the callback produced an event. */
  readonly occurredAt?: string | undefined
  /** The position of the event, if the callback produced one. */
  readonly position?: string | undefined
}

const maxRejections = 100
const maxCommandLength = 100

/** @param name In lowercase. */
const readParameter = ({ query }: FastifyRequest, name: string): string => {
  const parameters = query as Readonly<Record<string, unknown>>
  const key = Object.keys(parameters).find((candidate) => candidate.toLowerCase() === name)
  return key === undefined ? '' : String(parameters[key])
}

const readSignedAt = (request: FastifyRequest): number => Number(readParameter(request, 'requesttime')) * 1000

/** Tracks the callbacks that this instance has received since it started, so that an operator can see whether callbacks arrive. */
export class CallbackMonitor {
  private readonly startedAt = new Date().toISOString()
  private readonly requiredCommands: ReadonlySet<string>
  private readonly neverReceived: Set<string>
  private readonly rejections: RejectedCallback[] = []
  private readonly logRejection: (reason: string, sender: string) => void
  private last: ReceivedCallback | null = null

  constructor(
    private readonly settings: Settings,
    logger: Logger,
    private readonly arrivals: ReceivedCallbackLog,
    private readonly clock: Clock,
    private readonly inbox: Inbox,
    private readonly runTracker: RunTracker,
  ) {
    // Prometheus sees a counter's first increment only if it has scraped the zero before.
    callbacksTotal.inc({ result: 'refused' }, 0)
    callbacksTotal.inc({ result: 'failed' }, 0)
    this.requiredCommands = new Set(listRequiredCommands(settings.live))
    this.neverReceived = new Set(this.requiredCommands)
    this.logRejection = createThrottledReporter((reason, sender, count) =>
      logger.warn({ context: 'callbacks', reason, sender, count }, `Callback rejected: ${reason}`),
    )
  }

  get lastReceived(): ReceivedCallback | null {
    return this.last
  }

  /** Notes the signature of an authenticated request. It tells the vendor's time, and a replay of it must not cause a coverage gap. */
  recordVerified(request: FastifyRequest, command: string | undefined): void {
    if (this.settings.live.callbackTokens.length === 0) {
      return
    }
    const signedAt = readSignedAt(request)
    this.runTracker.recordSignature(signedAt)
    // Our own programs sign the test callback.
    if (command !== testCallbackCommand) {
      this.clock.vendor.noteCallback(signedAt)
    }
  }

  recordReceived({ kind: result, occurredAt, position }: CallbackResult, command: string | undefined, sender: string): void {
    callbacksTotal.inc({ result })
    if (result === 'test') {
      return
    }
    const at = this.clock.now()
    this.last = { at, command, sender }
    // The vendor's clock may be slightly ahead of its estimate.
    const delayMs = occurredAt === undefined ? null : Math.max(0, this.clock.vendor.now() - Date.parse(occurredAt))
    if (delayMs !== null) {
      callbackLag.observe(delayMs / 1000)
    }
    this.arrivals.add({ at, command: command?.slice(0, maxCommandLength) ?? null, sender, result, delayMs }, position)
    const canonicalCommand = toCanonicalCommand(command ?? '')
    this.neverReceived.delete(canonicalCommand)
    this.runTracker.arrival.noteCallback(this.requiredCommands.has(canonicalCommand) ? canonicalCommand : undefined, Date.parse(at))
  }

  /** Records a rejected callback. The error message is safe to log and show to administrators, because it never contains a secret. */
  recordRejected(problem: Problem, request: FastifyRequest): void {
    const { status, message: reason } = problem
    const { ip: sender, headers } = request
    const command = readParameter(request, 'callbackcommand').slice(0, maxCommandLength) || undefined
    const isTest = command === testCallbackCommand
    const isSigned = this.hasValidSignature(request)
    if (isSigned) {
      this.runTracker.recordSignature(readSignedAt(request), { isRefused: !isTest })
    }
    if (isSigned && !isTest) {
      this.clock.vendor.noteRejectedCallback(readSignedAt(request))
    }
    // The probe usually comes from an IP address that is not in LIVE_CALLBACK_ALLOWED_IPS.
    if (isTest && headers['user-agent'] === probeUserAgent && (isSigned || this.settings.live.callbackTokens.length === 0)) {
      callbacksTotal.inc({ result: 'test' })
      return
    }
    callbacksTotal.inc({ result: status < 500 ? 'refused' : 'failed' })
    // Only a verified sender can get a 5xx response, so nobody else can cause a coverage gap.
    if (status >= 500) {
      this.runTracker.recordRejection()
    }
    this.rejections.push({ at: new Date().toISOString(), status, reason, reasonCode: getRejectionCode(problem), command, sender })
    if (this.rejections.length > maxRejections) {
      this.rejections.shift()
    }
    this.logRejection(reason, sender)
  }

  /** @param requestOrigin The origin of the current request. It is used to build the callback URL if `PUBLIC_URL` is not set. */
  async report(requestOrigin: string) {
    const { publicUrl, live } = this.settings
    const { values } = await callbacksTotal.get()
    return {
      address: buildCallbackUrl(publicUrl ?? requestOrigin, live.callbackPathSecret && '{LIVE_CALLBACK_PATH_SECRET}'),
      since: this.startedAt,
      lastReceived: this.last,
      results: Object.fromEntries(values.filter(({ value }) => value > 0).map(({ labels, value }) => [String(labels.result), value])),
      neverReceived: [...this.neverReceived],
      refusals: this.rejections.toReversed(),
      inbox: this.inbox.backlog,
      ...this.arrivals.report(),
    }
  }

  /** Checks the signature regardless of its age. */
  private hasValidSignature(request: FastifyRequest): boolean {
    const { sdkAppId, callbackTokens } = this.settings.live
    const signature = { sign: readParameter(request, 'sign'), requestTime: readParameter(request, 'requesttime') }
    return (
      readParameter(request, 'sdkappid') === String(sdkAppId) && verifyCallbackSignature(signature, callbackTokens, 0, Infinity) === 'ok'
    )
  }
}
