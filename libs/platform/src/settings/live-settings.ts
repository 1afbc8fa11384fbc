import { listVendorVariables } from './environment.js'
import { isLoopback } from './addresses.js'
import { publishedSecrets, findSecretWeakness } from './published-secrets.js'
import type { SettingsReader } from './settings-reader.js'

/** Highest id that fits the vendor's 32 bits. */
const maxAppId = 4_294_967_295

/**
 * `SANDBOX`: `allow` says that a sandbox is meant, and `beside` that `serve` has started one because no vendor was named.
 * A sandbox may have published secrets.
 */
export const readSandboxMode = ({ text, complain }: SettingsReader): 'allow' | 'beside' | undefined => {
  const value = text('SANDBOX')
  if (value === undefined || value === 'allow' || value === 'beside') {
    return value
  }
  complain('SANDBOX', 'must be allow, or unset')
  return undefined
}

/** The vendor takes no longer one (tc 647/69528). */
const maxTokenBytes = 128

/** The vendor's application and its callbacks: `LIVE_*`. */
export const readLiveSettings = (reader: SettingsReader, isSandbox: boolean) => {
  const { text, integer, choice, list, ranges, complain } = reader
  const address = readVendorAddress(reader, isSandbox)
  for (const variable of ['LIVE_SDK_APP_ID', 'LIVE_ADMIN_ACCOUNT', 'LIVE_SECRET_KEY']) {
    if (text(variable) === undefined) {
      complain(variable, 'is required with LIVE_BASE_URL')
    }
  }

  const callbackTokens = list('LIVE_CALLBACK_TOKEN')
  const unsigned = choice('LIVE_CALLBACK_UNSIGNED', '', ['', 'allow'])
  if (callbackTokens.length === 0 && unsigned !== 'allow') {
    complain(
      'LIVE_CALLBACK_TOKEN',
      'is required: switch callback authentication on at the vendor, or set LIVE_CALLBACK_UNSIGNED=allow to take unsigned callbacks',
    )
  }
  const callbackPathSecret = text('LIVE_CALLBACK_PATH_SECRET')
  const secretKey = text('LIVE_SECRET_KEY') ?? ''
  const refuseWeak = (variable: string, secrets: readonly string[]): void => {
    const weakness = isSandbox ? undefined : secrets.map(findSecretWeakness).find((one) => one !== undefined)
    if (weakness !== undefined) {
      complain(variable, weakness)
    }
  }
  refuseWeak('LIVE_CALLBACK_TOKEN', callbackTokens)
  if (callbackTokens.some((token) => Buffer.byteLength(token) > maxTokenBytes)) {
    complain('LIVE_CALLBACK_TOKEN', `must have at most ${maxTokenBytes} bytes: the vendor takes no more`)
  }
  // A sandbox that was started by hand has that key, and is on this machine.
  if (address && !isLoopback(address) && publishedSecrets.has(secretKey)) {
    refuseWeak('LIVE_SECRET_KEY', [secretKey])
  }
  if (callbackPathSecret !== undefined && !/^[\w.~=+-]{1,128}$/.test(callbackPathSecret)) {
    complain('LIVE_CALLBACK_PATH_SECRET', 'must be at most 128 letters, digits or any of . _ ~ = + - (it is part of an address)')
  } else if (callbackPathSecret !== undefined) {
    refuseWeak('LIVE_CALLBACK_PATH_SECRET', [callbackPathSecret])
  }

  return {
    baseUrl: address?.href.replace(/\/+$/, '') ?? '',
    sdkAppId: integer('LIVE_SDK_APP_ID', 0, 1, maxAppId),
    adminAccount: text('LIVE_ADMIN_ACCOUNT') ?? '',
    secretKey,
    timeoutMs: integer('LIVE_TIMEOUT_MS', 5000, 100, 60_000),
    /** Calls a second and vendor API. */
    rateLimit: integer('LIVE_RATE_LIMIT', 200, 1, 10_000),
    /** Empty = callbacks are taken unsigned, which a setting must allow explicitly. */
    callbackTokens,
    callbackPathSecret,
    callbackKeep: list('LIVE_CALLBACK_KEEP'),
    callbackAllowedIps: ranges('LIVE_CALLBACK_ALLOWED_IPS'),
    /** Backends that get every callback too. */
    callbackForwardUrls: readForwardUrls(reader),
  }
}

/** They may have a query of their own, and be on any network: the operator has chosen them. */
const readForwardUrls = ({ list, complain }: SettingsReader): readonly string[] => {
  const urls = list('LIVE_CALLBACK_FORWARD_URL')
  const isUsable = (url: string): boolean => {
    const { protocol = '', username, password, hash } = URL.parse(url) ?? {}
    return /^https?:$/.test(protocol) && !username && !password && !hash && !/\s/.test(url)
  }
  if (!urls.every(isUsable) || new Set(urls).size < urls.length) {
    complain(
      'LIVE_CALLBACK_FORWARD_URL',
      'must be a comma-separated list of different addresses that begin with https:// or http://, without user or #',
    )
  }
  return urls.filter(isUsable)
}

const readVendorAddress = ({ env, url, text, complain }: SettingsReader, isSandbox: boolean): URL | undefined => {
  const address = url('LIVE_BASE_URL')
  if (text('LIVE_BASE_URL') === undefined) {
    const others = listVendorVariables(env).join(', ')
    if (others === '') {
      complain('LIVE_BASE_URL', 'is required to run the service by itself; `npm start` without it runs a sandbox too')
    } else {
      complain('LIVE_BASE_URL', `is required with ${others}: name the vendor, or unset them all to run a sandbox of it`)
    }
  }
  if (!address || isLoopback(address)) {
    return address
  }
  if (isSandbox && address.protocol === 'https:') {
    complain('SANDBOX', 'must be unset: LIVE_BASE_URL begins with https://, as the vendor does and no sandbox')
  }
  if (!isSandbox && address.protocol === 'http:') {
    complain('LIVE_BASE_URL', 'must begin with https://: http:// is for this very machine, or for a sandbox elsewhere with SANDBOX=allow')
  }
  return address
}
