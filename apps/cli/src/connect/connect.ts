import { createInterface } from 'node:readline'
import {
  type CallbackConfig,
  buildCallbackUrl,
  createLiveEngine,
  findCallbackConfigProblems,
  findMissingCommands,
  nonBlockingSwitch,
  type VendorFailure,
} from '#live-engine'
import { readSettings, SettingsError, type Settings } from '#platform/settings'
import { checkBeforeHooks, checkHookTakeover } from '../doctor/check-before-hooks.js'
import { redactCallbackUrl } from '../doctor/check-connection.js'
import { explainVendorFailure } from '../doctor/check-vendor.js'
import { formatFinding } from '../doctor/finding.js'
import { print, UserError } from '../run-command.js'
import { parseUrlOption } from '../service-client.js'
import { readEnv } from '../settings.js'
import { waitForVendorCallback } from './wait-for-callback.js'
import { updateCallbackConfig, hasUrlAndCommands, hasSameToken } from './update-callback-config.js'
import { sendTestCallback } from './test-callback.js'

interface ConnectOptions {
  readonly url: string
  readonly dryRun?: boolean
  readonly yes?: boolean
  /** Turns on the vendor's switch that allows a gift when its before-hook fails. */
  readonly nonBlocking?: boolean
  /** Seconds. */
  readonly wait: string
}

/** The command: has the vendor send its callbacks to the service at `url`. Exit code 0 when they can arrive there, else 1. */
export const connectVendor = async ({ url, dryRun = false, yes = false, nonBlocking = false, wait }: ConnectOptions): Promise<number> => {
  const publicUrl = parseUrlOption(['--url', url])
  if (!/^\d{1,6}$/.test(wait)) {
    throw new UserError('--wait must be a number of seconds, such as 180')
  }
  const live = readVendorSettings()
  if (nonBlocking && live.callbackForwardUrls.length > 0) {
    throw new UserError(
      '--non-blocking cannot be used with LIVE_CALLBACK_FORWARD_URL: gifts would go through unpaid while your backend is down. Nothing was changed.',
    )
  }
  const vendor = createLiveEngine(live)
  try {
    const found = await vendor.getCallbackConfig()
    if (found.outcome !== 'ok') {
      throw new UserError(messageOf(found, live))
    }
    const { config } = found
    const wanted = {
      url: buildCallbackUrl(publicUrl, live.callbackPathSecret),
      // Commands that others have chosen do no harm here.
      commands: [
        ...new Set([...config.commands, ...findMissingCommands(config.commands, live), ...(nonBlocking ? [nonBlockingSwitch] : [])]),
      ],
      token: live.callbackTokens[0] ?? config.token,
    }
    const isForeign = findCallbackConfigProblems(config, { ...live, publicUrl }).includes('other-address')
    print(describe(config, wanted, live.callbackTokens))
    if (isForeign) {
      print(`\n${takenFrom(config.url!, live.callbackForwardUrls)}\n`)
    }
    const takeoverWarnings = isForeign ? checkHookTakeover(config.commands, live.callbackForwardUrls) : []
    for (const finding of [...takeoverWarnings, ...checkBeforeHooks(wanted.commands, live.callbackForwardUrls)]) {
      print(`\n${formatFinding(finding)}`)
    }
    const test = await sendTestCallback(publicUrl, live)
    print(`\n${formatFinding(test)}`)
    const isSame = hasUrlAndCommands(config, wanted) && hasSameToken(config, wanted)
    if (isSame) {
      print('Nothing to change at the vendor.\n')
    } else if (!dryRun) {
      if (isForeign && test.verdict === 'fix') {
        throw new UserError(
          'Nothing was changed. The test failed, so this ledger would get no callbacks, and the other address would lose them.',
        )
      }
      if (!yes && !(await isConfirmed())) {
        throw new UserError('Nothing was changed.')
      }
      const failed = await updateCallbackConfig(vendor, config, wanted)
      if (failed) {
        throw new UserError(`${messageOf(failed.failure, live)}\n${failed.isUndone ? 'Nothing was changed.' : halfDone}`)
      }
      print('Changed at the vendor. A new address takes effect after about two minutes.\n')
    }
    if (test.verdict === 'fix') {
      return 1
    }
    if (!dryRun) {
      print(formatFinding(await waitForVendorCallback(publicUrl, Number(wait) * 1000, isSame)))
    }
    return 0
  } finally {
    await vendor.close()
  }
}

/** The check of the vendor ignores credentials and the store. @throws SettingsError */
const readVendorSettings = (): Settings['live'] => {
  const { settings, problems } = readSettings(readEnv())
  const concerned = problems.filter(({ variable }) => variable.startsWith('LIVE_'))
  if (concerned.length > 0) {
    throw new SettingsError(concerned)
  }
  return settings.live
}

const halfDone = 'The vendor may have a part of the changes, and callbacks may be refused: run the same command again.'

/** The vendor's error message, without the tokens that were sent. */
const messageOf = (failure: VendorFailure, live: Settings['live']): string => {
  const { errorCode, errorInfo } = failure.vendor ?? {}
  const says = explainVendorFailure(failure, live) ?? `the vendor refuses: ${errorCode} ${errorInfo}`
  return live.callbackTokens.reduce((text, token) => text.replaceAll(token, '[hidden]'), says)
}

/** Compares the present configuration with the new one. Tokens are named, never shown. */
const describe = (config: CallbackConfig, wanted: CallbackConfig, tokens: readonly string[]): string => {
  const tokenName = ({ token }: CallbackConfig): string => {
    if (token === undefined) {
      return 'none'
    }
    return tokens.includes(token)
      ? `LIVE_CALLBACK_TOKEN${tokens.length > 1 ? ` (${tokens.indexOf(token) + 1} of ${tokens.length})` : ''}`
      : 'another'
  }
  const added = wanted.commands.filter((command) => !config.commands.includes(command))
  const rows: readonly (readonly [what: string, now: string, change: string | false])[] = [
    [
      'address',
      config.url === undefined ? 'none' : redactCallbackUrl(config.url),
      config.url !== wanted.url && redactCallbackUrl(wanted.url!),
    ],
    ['commands', config.commands.join(', ') || 'none', added.length > 0 && `add ${added.join(', ')}`],
    ['token', tokenName(config), config.token !== wanted.token && tokenName(wanted)],
  ]
  return rows
    .map(([what, now, change]) => `${what.padEnd(10)}${now}\n${change === false ? '' : `${'  ->'.padEnd(10)}${change}\n`}`)
    .join('')
}

const takenFrom = (url: string, forwardUrls: readonly string[]): string =>
  forwardUrls.includes(url)
    ? `An application has one address. The ledger passes callbacks on to ${redactCallbackUrl(url)} (LIVE_CALLBACK_FORWARD_URL).`
    : `An application has one address: ${redactCallbackUrl(url)} will get no callbacks any more.
If a backend there needs them, set LIVE_CALLBACK_FORWARD_URL to its address, and the ledger will forward them: docs/how-to/keep-your-own-backend.md`

/** An end of the input is no consent. */
const isConfirmed = async (): Promise<boolean> => {
  print('Change this at the vendor? [y/N] ')
  for await (const line of createInterface({ input: process.stdin })) {
    return /^y(es)?$/i.test(line.trim())
  }
  return false
}
