import {
  classifyErrorCode,
  createLiveEngine,
  describeClockLead,
  getProblemTypeForVendorCode,
  getRemedyForVendorCode,
  type VendorFailure,
} from '#live-engine'
import type { Settings } from '#platform/settings'
import { isClockConfirmedByCallbacks } from './check-running-service.js'
import { createErrorFinding, createOkFinding, createSkippedFinding, type DoctorFinding } from './finding.js'

/** The room ID for the test request. The room is not expected to exist, but reading it is harmless if it does. */
const probeRoomId = 'room-ledger-doctor'

/** Checks the vendor credentials by sending a signed request for a nonexistent room. */
export const checkVendor = async ({ live: settings }: Pick<Settings, 'live'>): Promise<DoctorFinding> => {
  const live = createLiveEngine(settings)
  const response = await live.getRoomInfo({ roomId: probeRoomId }).finally(live.close)
  const problem = response.outcome === 'ok' ? undefined : explainVendorFailure(response, settings)
  return problem === undefined
    ? createOkFinding('vendor', `${settings.baseUrl} is reachable and accepts the credentials`)
    : createErrorFinding('vendor', problem)
}

/** Describes a failed vendor call and how to fix it. Returns undefined for an ordinary rejection, such as "room not found". */
export const explainVendorFailure = (failure: VendorFailure, settings: Settings['live']): string | undefined => {
  const { errorCode, errorInfo = '' } = failure.vendor ?? {}
  // A failure with a missing or zero error code is not a valid vendor response, so report the vendor as unreachable.
  if (!errorCode) {
    return describeUnreachable('cause' in failure ? failure.cause : failure.outcome, settings)
  }
  const remedy = findRemedy(errorCode)
  if (remedy !== undefined) {
    return `${errorCode} ${errorInfo}: ${remedy}`
  }
  if (failure.outcome === 'refused') {
    return undefined
  }
  const isThrottled = classifyErrorCode(errorCode) === 'throttled'
  return `${errorCode} ${errorInfo}: ${isThrottled ? throttledRemedy : 'the vendor reported an error on its side; try again later'}`
}

const throttledRemedy =
  "the credentials are valid, but calls are throttled: the sum of LIVE_RATE_LIMIT over all instances must stay below the vendor's limit"
const supportRemedy = "see the vendor's documentation or contact its support"

const findRemedy = (errorCode: number): string | undefined => {
  const knownRemedy = getRemedyForVendorCode(errorCode)
  if (knownRemedy !== undefined) {
    return knownRemedy
  }
  if (getProblemTypeForVendorCode(errorCode).type === 'vendor-configuration') {
    return supportRemedy
  }
  return classifyErrorCode(errorCode) === 'unlisted' ? `undocumented error code: ${supportRemedy}` : undefined
}

const describeUnreachable = (cause: string, { baseUrl, timeoutMs, proxy }: Settings['live']): string => {
  const remedies: Readonly<Record<string, string>> = {
    timeout: `no response within ${timeoutMs} ms: check the network, firewalls, and LIVE_TIMEOUT_MS`,
    connection: 'cannot connect: check LIVE_BASE_URL, DNS, firewalls, and certificates',
    'unreadable-answer': "the response did not come from the vendor's API: check LIVE_BASE_URL",
  }
  const httpStatus = /^http-(\d+)$/.exec(cause)?.[1]
  const remedy = httpStatus ? `unexpected HTTP ${httpStatus}: check LIVE_BASE_URL and any proxies` : (remedies[cause] ?? cause)
  return `LIVE_BASE_URL: ${baseUrl}: ${remedy}${proxy ? '. Also check the proxy and its credentials' : ''}`
}

const clockTimeoutMs = 5_000

/** Returns the `Date` header of the vendor's server in Unix milliseconds, or NaN if there is none. */
export const readVendorTime = async (baseUrl: string): Promise<number> => {
  const options = { method: 'HEAD', redirect: 'manual', signal: AbortSignal.timeout(clockTimeoutMs) } as const
  const response = await fetch(baseUrl, options).catch(() => undefined)
  return Date.parse(response?.headers.get('date') ?? '')
}

/** Compares this machine's clock with the `Date` header of the vendor's server. */
export const checkClock = async (settings: Settings): Promise<DoctorFinding> => {
  const sentAt = Date.now()
  const serverTime = await readVendorTime(settings.live.baseUrl)
  if (Number.isNaN(serverTime)) {
    return createSkippedFinding('clock', 'not checked: the vendor sent no response with a Date header')
  }
  const finding = compareClocks(serverTime, sentAt, Date.now())
  if (finding.verdict === 'fix' && (await isClockConfirmedByCallbacks(settings))) {
    return createOkFinding('clock', "agrees with the vendor's callbacks, so the different Date header at LIVE_BASE_URL is ignored")
  }
  return finding
}

/**
 * Reports the clock skew. All times are Unix milliseconds.
 * @param serverTime the server's `Date` header, which has one-second precision
 * @param sentAt when the request was sent, on our clock
 * @param receivedAt when the response arrived, on our clock
 */
export const compareClocks = (serverTime: number, sentAt: number, receivedAt: number): DoctorFinding => {
  // Subtract the measurement error, which comes from the header's one-second precision and the request's duration.
  const ahead = Math.max(0, sentAt - (serverTime + 1_000))
  const behind = Math.max(0, serverTime - receivedAt)
  const problem = describeClockLead(ahead - behind)
  return problem ? createErrorFinding('clock', problem) : createOkFinding('clock', "agrees with the vendor's clock to within a few seconds")
}
