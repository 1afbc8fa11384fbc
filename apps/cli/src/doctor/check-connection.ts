import { correctSetting, findConfigFaults, findWorkingSetting, isKnownToWork, type ConfigFault } from '#ledger/coverage'
import { callbackPath, createLiveEngine, findMissingCommands, listEssentialCommands, type CallbackConfigReading } from '#live-engine'
import { getLocalUrl, type Settings } from '#platform/settings'
import { sendTestCallback } from './test-callback.js'
import { checkArrival, tryReadArrivalReport } from './check-arrival.js'
import { checkBeforeHooks } from './check-before-hooks.js'
import { createErrorFinding, createNoteFinding, createOkFinding, createSkippedFinding, type DoctorFinding } from './finding.js'

/**
 * Checks that the vendor is configured to send callbacks to this ledger and that they arrive, and optionally sends a test callback.
 * @param testTarget the service URL to test (without a trailing slash), true to test the configured URL, or undefined to skip the test
 */
export async function* checkConnection(settings: Settings, testTarget?: string | true, canReadStore = true): AsyncGenerator<DoctorFinding> {
  const { live, publicUrl, host, port } = settings
  const vendor = createLiveEngine(live)
  const config = await vendor.inspectCallbackConfig().finally(vendor.close)
  const faults = findConfigFaults(config, { ...live, publicUrl })
  const report = canReadStore ? await tryReadArrivalReport(settings) : undefined
  const isReadable = !config.unreadable.includes('url')
  if (isReadable) {
    yield* checkCallbackConfig({ config, faults, proofs: report?.proofs ?? [], settings, expectsCallbacks: testTarget !== undefined })
  } else {
    yield createSkippedFinding('connection', 'not checked: cannot read the callback configuration from the vendor')
  }
  if (report) {
    const isConfigCorrect = isReadable && faults.every((fault) => isKnownToWork(fault, report.proofs))
    yield* checkArrival(report, isConfigCorrect, settings.live.callbackProbe)
  }
  if (testTarget === undefined) {
    return
  }
  const [registeredBaseUrl, ...path] = config.url?.split(callbackPath) ?? []
  const defaultTarget = publicUrl ?? (path.length > 0 ? registeredBaseUrl : undefined) ?? getLocalUrl(host, port)
  yield await sendTestCallback(testTarget === true ? defaultTarget : testTarget, live)
}

/** Redacts the parts of a callback URL that can contain a secret: the credentials, the query string, and the secret path segment. */
export const redactCallbackUrl = (url: string): string =>
  url
    .replace(/\/\/[^/]*@/, '//…@')
    .replace(/[?#].*$/s, '?…')
    .replace(/(\/callbacks\/live)\/.*$/s, '$1/…')

interface ConfigCheck {
  readonly config: CallbackConfigReading
  readonly faults: readonly ConfigFault[]
  readonly proofs: readonly string[]
  readonly settings: Settings
  /** True if callbacks should already be arriving. */
  readonly expectsCallbacks: boolean
}

const checkCallbackConfig = ({ config, faults, proofs, settings, expectsCallbacks }: ConfigCheck): readonly DoctorFinding[] => {
  const { live, publicUrl } = settings
  const { commands, unreadable } = config
  const url = redactCallbackUrl(config.url ?? '')
  const urlFault = faults.find(({ part }) => part === 'url')
  const isOtherAddress = urlFault?.problem === 'other-address'
  // `connect` would take the URL from a backend that the ledger has never replaced, or that mirrors its callbacks to the ledger.
  const mayBeTrial = isOtherAddress && findWorkingSetting(proofs, 'url')?.setting !== correctSetting && !url.includes(callbackPath)
  const connect = `Run: room-ledger connect --url ${publicUrl ?? 'https://YOUR-HOST'}`
  const findings: DoctorFinding[] = []

  if (urlFault && isKnownToWork(urlFault, proofs)) {
    const source =
      urlFault.problem === 'off' ? 'the vendor reports no callback URL, but callbacks' : `the vendor sends callbacks to ${url}, and they`
    findings.push(createNoteFinding('connection', `${source} have reached this ledger, as through a mirror`))
  } else if (urlFault?.problem === 'off') {
    // It is normal for callbacks to be disabled before the service's first start, so report a note instead of an error.
    const createFinding = expectsCallbacks ? createErrorFinding : createNoteFinding
    return [createFinding('connection', `callbacks are not enabled at the vendor yet. ${connect}`)]
  } else if (isOtherAddress) {
    const trialRemedy =
      'In a trial, wait for the first copy, or check the mirror (docs/how-to/run-a-trial.md). To take over the URL, see docs/how-to/keep-your-own-backend.md'
    return [
      createErrorFinding('connection', `the vendor sends callbacks to ${url}, not to this ledger. ${mayBeTrial ? trialRemedy : connect}`),
    ]
  } else if (urlFault) {
    const problem = 'callbacks are rejected because the path secret in the callback URL does not match LIVE_CALLBACK_PATH_SECRET'
    findings.push(createErrorFinding('connection', `${problem}. ${connect}`))
  }

  const missing = config.url === undefined || unreadable.includes('commands') ? [] : findMissingCommands(commands, live)
  const essential = faults.filter((fault) => fault.problem === 'commands-missing' && !isKnownToWork(fault, proofs))
  if (missing.length > 0) {
    const remedy = isOtherAddress ? "Enable them in the vendor's console" : connect
    const isHarmless = missing.every((command) => !listEssentialCommands(live).includes(command))
    const effect = isHarmless ? '. Owners, starts, and ends are still recorded' : ''
    const createFinding = essential.length > 0 ? createErrorFinding : createNoteFinding
    findings.push(createFinding('connection', `the vendor does not send ${missing.join(', ')}${effect}. ${remedy}`))
  }

  const tokenFault = faults.find(({ part }) => part === 'token')
  if (tokenFault && isKnownToWork(tokenFault, proofs)) {
    findings.push(
      createNoteFinding('connection', 'the vendor does not report LIVE_CALLBACK_TOKEN as its token, but its callbacks are accepted'),
    )
  } else if (tokenFault) {
    const cause =
      tokenFault.problem === 'unsigned'
        ? 'LIVE_CALLBACK_TOKEN is set but the vendor does not sign them'
        : 'the vendor signs them with a token that is not in LIVE_CALLBACK_TOKEN'
    const remedy = isOtherAddress ? "Use the vendor's token, as in docs/how-to/run-a-trial.md" : connect
    findings.push(createErrorFinding('connection', `callbacks are rejected because ${cause}. ${remedy}`))
  }

  if (unreadable.length > 0) {
    findings.push(createSkippedFinding('connection', `not checked: cannot read the callback ${unreadable.join(' and ')} from the vendor`))
  }
  if (findings.length === 0) {
    findings.push(createOkFinding('connection', `the vendor sends all required callbacks to ${url}`))
  }
  return isOtherAddress ? findings : [...findings, ...checkBeforeHooks(commands, live.callbackForwardUrls)]
}
