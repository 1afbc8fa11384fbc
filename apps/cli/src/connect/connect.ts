import { createInterface } from 'node:readline'
import {
  type CallbackConfig,
  buildCallbackUrl,
  createLiveEngine,
  findCallbackConfigProblems,
  findMissingCommands,
  nonBlockingHooksFlag,
  type VendorFailure,
} from '#live-engine'
import { isProxyVariable, readSettings, SettingsError, type Settings } from '#platform/settings'
import { checkBeforeHooks, checkExistingBeforeHookBackend } from '../doctor/check-before-hooks.js'
import { redactCallbackUrl } from '../doctor/check-connection.js'
import { explainVendorFailure } from '../doctor/check-vendor.js'
import { formatFinding } from '../doctor/finding.js'
import { print, UserError } from '../common/run-command.js'
import { parseUrlOption } from '../common/service-client.js'
import { readEnv } from '../common/settings.js'
import { waitForVendorCallback } from './wait-for-callback.js'
import { updateCallbackConfig, hasDesiredUrlAndCallbackTypes, hasSameToken } from './update-callback-config.js'
import { sendTestCallback } from '../doctor/test-callback.js'

interface ConnectOptions {
  readonly url: string
  readonly dryRun?: boolean
  readonly yes?: boolean
  /** Configures the vendor to allow a gift even if the approval callback to this service fails. */
  readonly nonBlocking?: boolean
  /** How many seconds to wait for the first callback. */
  readonly wait: string
}

/**
 * Runs `room-ledger connect`, which configures the vendor to send callbacks to the service at `url`. Returns exit code 0 if the service
 * accepts a test callback, or rejects it only because of this machine's IP address. Returns 1 if the test fails for any other reason.
 */
export const connectVendor = async ({ url, dryRun = false, yes = false, nonBlocking = false, wait }: ConnectOptions): Promise<number> => {
  const publicUrl = parseUrlOption(['--url', url])
  if (!/^\d{1,6}$/.test(wait)) {
    throw new UserError('--wait must be a number of seconds, such as 180')
  }
  const live = readVendorSettings()
  if (nonBlocking && live.callbackForwardUrls.length > 0) {
    throw new UserError(
      '--non-blocking cannot be used with LIVE_CALLBACK_FORWARD_URL: viewers could send gifts without paying while your backend is down. Nothing was changed.',
    )
  }
  const vendor = createLiveEngine(live)
  try {
    const current = await vendor.getCallbackConfig()
    if (current.outcome !== 'ok') {
      throw new UserError(describeFailure(current, live))
    }
    const { config } = current
    const desired = {
      url: buildCallbackUrl(publicUrl, live.callbackPathSecret),
      // Leave the currently enabled callback types on, because extra callbacks are harmless.
      commands: [
        ...new Set([...config.commands, ...findMissingCommands(config.commands, live), ...(nonBlocking ? [nonBlockingHooksFlag] : [])]),
      ],
      token: live.callbackTokens[0] ?? config.token,
    }
    const replacesOtherBackend = findCallbackConfigProblems(config, { ...live, publicUrl }).includes('other-address')
    print(formatChanges(config, desired, live.callbackTokens))
    if (replacesOtherBackend) {
      print(`\n${describeTakeover(config.url!, live.callbackForwardUrls)}\n`)
    }
    const takeoverWarnings = replacesOtherBackend ? checkExistingBeforeHookBackend(config.commands, live.callbackForwardUrls) : []
    for (const finding of [...takeoverWarnings, ...checkBeforeHooks(desired.commands, live.callbackForwardUrls)]) {
      print(`\n${formatFinding(finding)}`)
    }
    const testResult = await sendTestCallback(publicUrl, live)
    print(`\n${formatFinding(testResult)}`)
    const isUpToDate = hasDesiredUrlAndCallbackTypes(config, desired) && hasSameToken(config, desired)
    if (isUpToDate) {
      print('Nothing to change at the vendor.\n')
    } else if (!dryRun) {
      if (replacesOtherBackend && testResult.verdict === 'fix') {
        throw new UserError(
          'Nothing was changed. The test callback failed, so callbacks would be lost if the vendor sent them to this URL.',
        )
      }
      if (yes && takeoverWarnings.length > 0) {
        throw new UserError(
          'Nothing was changed, because the ledger would approve every request in place of that backend, and viewers could send gifts without paying. Set LIVE_CALLBACK_FORWARD_URL to its URL. If it neither charges for nor rejects anything, run this command without --yes.',
        )
      }
      if (!yes && !(await askForConfirmation())) {
        throw new UserError('Nothing was changed.')
      }
      const updateError = await updateCallbackConfig(vendor, config, desired)
      if (updateError) {
        throw new UserError(
          `${describeFailure(updateError.failure, live)}\n${updateError.isUndone ? 'Nothing was changed.' : partialUpdateMessage}`,
        )
      }
      print('Updated the vendor configuration. A new URL takes effect after about two minutes.\n')
    }
    if (testResult.verdict === 'fix') {
      return 1
    }
    if (!dryRun) {
      print(formatFinding(await waitForVendorCallback(publicUrl, Number(wait) * 1000, isUpToDate)))
    }
    return 0
  } finally {
    await vendor.close()
  }
}

/**
 * Reads the vendor settings. Problems with other settings, such as API keys and the store, are ignored.
 * @throws SettingsError
 */
const readVendorSettings = (): Settings['live'] => {
  const { settings, problems } = readSettings(readEnv())
  const vendorProblems = problems.filter(({ variable }) => variable.startsWith('LIVE_') || isProxyVariable(variable))
  if (vendorProblems.length > 0) {
    throw new SettingsError(vendorProblems)
  }
  return settings.live
}

const partialUpdateMessage = 'The configuration may be only partly updated, so callbacks may be rejected. Run the same command again.'

/** Describes a vendor failure, with the callback tokens redacted. */
const describeFailure = (failure: VendorFailure, live: Settings['live']): string => {
  const { errorCode, errorInfo } = failure.vendor ?? {}
  const message = explainVendorFailure(failure, live) ?? `The vendor rejected the request: ${errorCode} ${errorInfo}`
  return live.callbackTokens.reduce((text, token) => text.replaceAll(token, '[hidden]'), message)
}

/** Formats the current configuration and the planned changes. The output names each token but never shows its value. */
const formatChanges = (config: CallbackConfig, desired: CallbackConfig, tokens: readonly string[]): string => {
  const tokenName = ({ token }: CallbackConfig): string => {
    if (token === undefined) {
      return 'none'
    }
    return tokens.includes(token)
      ? `LIVE_CALLBACK_TOKEN${tokens.length > 1 ? ` (${tokens.indexOf(token) + 1} of ${tokens.length})` : ''}`
      : 'a different token'
  }
  const added = desired.commands.filter((command) => !config.commands.includes(command))
  const rows: readonly (readonly [label: string, currentValue: string, change: string | false])[] = [
    [
      'url',
      config.url === undefined ? 'none' : redactCallbackUrl(config.url),
      config.url !== desired.url && redactCallbackUrl(desired.url!),
    ],
    ['commands', config.commands.join(', ') || 'none', added.length > 0 && `add ${added.join(', ')}`],
    ['token', tokenName(config), config.token !== desired.token && tokenName(desired)],
  ]
  return rows
    .map(
      ([label, currentValue, change]) => `${label.padEnd(10)}${currentValue}\n${change === false ? '' : `${'  ->'.padEnd(10)}${change}\n`}`,
    )
    .join('')
}

const describeTakeover = (url: string, forwardUrls: readonly string[]): string =>
  forwardUrls.includes(url)
    ? `An application has only one callback URL. The ledger will forward callbacks to ${redactCallbackUrl(url)} (LIVE_CALLBACK_FORWARD_URL).`
    : `An application has only one callback URL, so ${redactCallbackUrl(url)} will no longer receive callbacks.
If that backend needs them, set LIVE_CALLBACK_FORWARD_URL to its URL, and the ledger will forward them. See docs/how-to/keep-your-own-backend.md`

/** Asks the user to confirm. End of input counts as "no". */
const askForConfirmation = async (): Promise<boolean> => {
  print('Apply these changes at the vendor? [y/N] ')
  for await (const line of createInterface({ input: process.stdin })) {
    return /^y(es)?$/i.test(line.trim())
  }
  return false
}
