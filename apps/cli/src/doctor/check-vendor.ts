import { classifyErrorCode, createLiveEngine, problemForVendorCode, remedyForVendorCode, type VendorFailure } from '#live-engine'
import type { Settings } from '#platform/settings'
import { fixFinding, okFinding, skipFinding, type DoctorFinding } from './finding.js'

/** There should be no room of that id; if there is one, reading it does no harm. */
const absentRoom = 'room-ledger-doctor'

/** Signs a call and sends it: reads a room that is not there. */
export const checkVendor = async ({ live: settings }: Pick<Settings, 'live'>): Promise<DoctorFinding> => {
  const live = createLiveEngine(settings)
  const answer = await live.getRoomInfo({ roomId: absentRoom }).finally(live.close)
  const flaw = answer.outcome === 'ok' ? undefined : explainVendorFailure(answer, settings)
  return flaw === undefined ? okFinding('vendor', `${settings.baseUrl} answers, and takes the signature`) : fixFinding('vendor', flaw)
}

/** The remedy for an answer; undefined where the vendor merely refuses the request. */
export const explainVendorFailure = (failure: VendorFailure, settings: Settings['live']): string | undefined => {
  const { errorCode, errorInfo = '' } = failure.vendor ?? {}
  // A code of 0 without success is not an answer of the vendor's either.
  if (!errorCode) {
    return unreachable('cause' in failure ? failure.cause : failure.outcome, settings)
  }
  const isFault = problemForVendorCode(errorCode).type === 'vendor-configuration'
  const errorClass = classifyErrorCode(errorCode)
  const lookUp = "see the vendor's documentation, or ask its support"
  const remedy =
    remedyForVendorCode(errorCode) ?? (isFault ? lookUp : errorClass === 'unlisted' ? `an undocumented code: ${lookUp}` : undefined)
  if (remedy === undefined && failure.outcome === 'refused') {
    return undefined
  }
  const throttled = 'it takes the signature but throttles: LIVE_RATE_LIMIT of all instances together must stay below its figure'
  return `${errorCode} ${errorInfo}: ${remedy ?? (errorClass === 'throttled' ? throttled : 'the vendor has a problem; try again later')}`
}

const unreachable = (cause: string, { baseUrl, timeoutMs }: Settings['live']): string => {
  const remedies: Readonly<Record<string, string>> = {
    timeout: `it gave no answer within ${timeoutMs} ms: check the network, firewalls and LIVE_TIMEOUT_MS`,
    connection: 'there is no connection: check LIVE_BASE_URL, name resolution, firewalls and certificates',
    'unreadable-answer': "the answer is not that of the vendor's API: check LIVE_BASE_URL",
  }
  const http = /^http-(\d+)$/.exec(cause)?.[1]
  const remedy = http ? `the answer is HTTP ${http}: check LIVE_BASE_URL and any proxies` : (remedies[cause] ?? cause)
  return `LIVE_BASE_URL: ${baseUrl}: ${remedy}`
}

/** Differences up to here do no harm; signed callbacks are good for a minute (trtc 64412). */
const tolerableMs = 5_000
const clockTimeoutMs = 5_000

/** Compares the clock of this machine with the one that the vendor's server dates its answers by. */
export const checkClock = async ({ live }: Pick<Settings, 'live'>): Promise<DoctorFinding> => {
  const asked = Date.now()
  const options = { method: 'HEAD', redirect: 'manual', signal: AbortSignal.timeout(clockTimeoutMs) } as const
  const answer = await fetch(live.baseUrl, options).catch(() => undefined)
  const date = Date.parse(answer?.headers.get('date') ?? '')
  if (Number.isNaN(date)) {
    return skipFinding('clock', 'cannot be compared: there was no answer with a date')
  }
  return compareClocks(date, asked, Date.now())
}

/** @param date as the server said it, to the second @param asked and @param answered by our clock; all Unix milliseconds */
export const compareClocks = (date: number, asked: number, answered: number): DoctorFinding => {
  // Anywhere in that second, and at any moment between question and answer: only what lies outside of both is a difference.
  const ahead = Math.max(0, asked - (date + 1_000))
  const behind = Math.max(0, date - answered)
  const off = Math.max(ahead, behind)
  if (off <= tolerableMs) {
    return okFinding('clock', "agrees with the vendor's to within seconds")
  }
  const seconds = Math.round(off / 1_000)
  const says = `is ${seconds} s ${ahead > 0 ? 'ahead of' : 'behind'} the vendor's: keep it in time with NTP`
  return fixFinding('clock', `${says}; signatures and callbacks are refused, and requests not recognised, where clocks differ`)
}
