import { findConfigFaults, isOtherUrl } from '#ledger/coverage'
import { callbackPath, createLiveEngine, findCallbackConfigProblems, findMissingCommands, type CallbackConfig } from '#live-engine'
import { getLocalUrl, type Settings } from '#platform/settings'
import { sendTestCallback } from '../connect/test-callback.js'
import { checkArrival, tryReadArrivalReport } from './check-arrival.js'
import { checkBeforeHooks } from './check-before-hooks.js'
import { createErrorFinding, createNoteFinding, createOkFinding, createSkippedFinding, type DoctorFinding } from './finding.js'

/**
 * Checks that the vendor is configured to send callbacks to this ledger and that they arrive, and optionally sends a test callback.
 * @param testTarget the service URL to test (without a trailing slash), true to test the configured URL, or undefined to skip the test
 */
export async function* checkConnection(settings: Settings, testTarget?: string | true): AsyncGenerator<DoctorFinding> {
  const { live, publicUrl, host, port } = settings
  const vendor = createLiveEngine(live)
  const result = await vendor.getCallbackConfig().finally(vendor.close)
  const config = result.outcome === 'ok' ? result.config : undefined
  const faults = config && findConfigFaults(config, { ...live, publicUrl })
  const report = await tryReadArrivalReport(settings)
  if (config?.url && report && !report.outage && faults?.some(({ id, problem }) => isOtherUrl(problem) && report.hasProof(id))) {
    const mirror = redactCallbackUrl(config.url)
    yield createNoteFinding('connection', `the vendor sends callbacks to ${mirror}, and they have reached this ledger, as through a mirror`)
  } else if (config) {
    yield* checkCallbackConfig(config, live, publicUrl, testTarget !== undefined)
  } else {
    yield createSkippedFinding('connection', 'not checked: cannot read the callback configuration from the vendor')
  }
  yield* report ? checkArrival(report, faults?.length === 0) : []
  if (testTarget === undefined) {
    return
  }
  const [registeredBaseUrl, ...path] = config?.url?.split(callbackPath) ?? []
  const defaultTarget = publicUrl ?? (path.length > 0 ? registeredBaseUrl : undefined) ?? getLocalUrl(host, port)
  yield await sendTestCallback(testTarget === true ? defaultTarget : testTarget, live)
}

/** Redacts the parts of a callback URL that can contain a secret: the credentials, the query string, and the secret path segment. */
export const redactCallbackUrl = (url: string): string =>
  url
    .replace(/\/\/[^/]*@/, '//…@')
    .replace(/[?#].*$/s, '?…')
    .replace(/(\/callbacks\/live)\/.*$/s, '$1/…')

/** @param expectsCallbacks true if callbacks should already be arriving */
const checkCallbackConfig = (
  config: CallbackConfig,
  live: Settings['live'],
  publicUrl: string | undefined,
  expectsCallbacks: boolean,
): DoctorFinding[] => {
  const { url = '', commands } = config
  const missing = findMissingCommands(commands, live)
  const messages = {
    off: 'callbacks are not enabled at the vendor yet',
    'other-address': `the vendor sends callbacks to ${redactCallbackUrl(url)}, not to this ledger`,
    'other-path-secret': 'callbacks are rejected because the path secret in the callback URL does not match LIVE_CALLBACK_PATH_SECRET',
    'commands-missing': `the vendor does not send ${missing.join(', ')}`,
    unsigned: 'callbacks are rejected because LIVE_CALLBACK_TOKEN is set but the vendor does not sign them',
    'other-token': 'callbacks are rejected because the vendor signs them with a token that is not in LIVE_CALLBACK_TOKEN',
  }
  const problems = findCallbackConfigProblems(config, { ...live, publicUrl })
  const isSentHere = !problems.includes('off') && !problems.includes('other-address')
  const hookFindings = isSentHere ? checkBeforeHooks(commands, live.callbackForwardUrls) : []
  if (problems.length === 0) {
    return [createOkFinding('connection', `the vendor sends all required callbacks to ${redactCallbackUrl(url)}`), ...hookFindings]
  }
  const remedy = `room-ledger connect --url ${publicUrl ?? 'https://YOUR-HOST'}`
  // It is normal for callbacks to be disabled before the service's first start, so report a note instead of an error.
  const problemFindings = problems.map((problem) => {
    const createFinding = problem === 'off' && !expectsCallbacks ? createNoteFinding : createErrorFinding
    return createFinding('connection', `${messages[problem]}. Run: ${remedy}`)
  })
  return [...problemFindings, ...hookFindings]
}
