import { callbackPath, createLiveEngine, findCallbackConfigProblems, findMissingCommands, type CallbackConfig } from '#live-engine'
import { getLocalUrl, type Settings } from '#platform/settings'
import { sendTestCallback } from '../connect/test-callback.js'
import { checkBeforeHooks } from './check-before-hooks.js'
import { fixFinding, noteFinding, okFinding, skipFinding, type DoctorFinding } from './finding.js'

/**
 * Checks that the vendor is configured to call this ledger, and that a callback gets through.
 * @param test where to send one: an address of the service without a slash at the end, true for the one that is known, or nothing at all
 */
export async function* checkConnection({ live, publicUrl, host, port }: Settings, test?: string | true): AsyncGenerator<DoctorFinding> {
  const vendor = createLiveEngine(live)
  const found = await vendor.getCallbackConfig().finally(vendor.close)
  const config = found.outcome === 'ok' ? found.config : undefined
  if (config) {
    yield* findingsOf(config, live, publicUrl, test !== undefined)
  } else {
    yield skipFinding('connection', 'cannot be checked: the vendor does not say where it sends callbacks')
  }
  if (test === undefined) {
    return
  }
  const [configured, ...path] = config?.url?.split(callbackPath) ?? []
  const known = publicUrl ?? (path.length > 0 ? configured : undefined) ?? getLocalUrl(host, port)
  yield await sendTestCallback(test === true ? known : test, live)
}

/** An address without the parts that can hold a secret. */
export const redactCallbackUrl = (url: string): string =>
  url
    .replace(/\/\/[^/]*@/, '//…@')
    .replace(/[?#].*$/s, '?…')
    .replace(/(\/callbacks\/live)\/.*$/s, '$1/…')

/** @param isMissed callbacks are expected to arrive by now */
const findingsOf = (config: CallbackConfig, live: Settings['live'], publicUrl: string | undefined, isMissed: boolean): DoctorFinding[] => {
  const { url = '', commands } = config
  const missing = findMissingCommands(commands, live)
  const says = {
    off: 'the vendor sends no callbacks yet',
    'other-address': `the vendor sends callbacks to ${redactCallbackUrl(url)}, and not to this ledger`,
    'other-path-secret':
      'the address that the vendor calls has another path secret than LIVE_CALLBACK_PATH_SECRET, so that they are refused',
    'commands-missing': `the vendor does not send ${missing.join(', ')}`,
    unsigned: 'the vendor does not sign callbacks, and LIVE_CALLBACK_TOKEN is set: they are refused',
    'other-token': 'the vendor signs callbacks with another token than LIVE_CALLBACK_TOKEN: they are refused',
  }
  const flaws = findCallbackConfigProblems(config, { ...live, publicUrl })
  const isSentHere = !flaws.includes('off') && !flaws.includes('other-address')
  const hookFindings = isSentHere ? checkBeforeHooks(commands, live.callbackForwardUrls) : []
  if (flaws.length === 0) {
    return [okFinding('connection', `the vendor sends all that is needed to ${redactCallbackUrl(url)}`), ...hookFindings]
  }
  const remedy = `room-ledger connect --url ${publicUrl ?? 'https://YOUR-HOST'}`
  // Before the first start nothing is wrong with callbacks that are off.
  const flawFindings = flaws.map((flaw) =>
    (flaw === 'off' && !isMissed ? noteFinding : fixFinding)('connection', `${says[flaw]}: ${remedy}`),
  )
  return [...flawFindings, ...hookFindings]
}
