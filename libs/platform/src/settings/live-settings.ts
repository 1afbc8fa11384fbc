import { isLoopback } from './addresses.js'
import { listVendorVariables } from './environment.js'
import { findSecretWeakness, exampleSecrets } from './published-secrets.js'
import type { SettingsReader } from './settings-reader.js'

/** The vendor's application IDs are unsigned 32-bit integers. */
const maxAppId = 4_294_967_295

/** The vendor's limit for a callback token (Tencent Cloud document 647/69528). */
const maxTokenBytes = 128

/**
 * Reads `SANDBOX`. `allow` means that the user chose a sandbox. `beside` means that `serve` started one because no vendor was configured.
 * Both modes accept the example secrets from the documentation.
 */
export const readSandboxMode = ({ string, report }: SettingsReader): 'allow' | 'beside' | undefined => {
  const value = string('SANDBOX')
  if (value === undefined || value === 'allow' || value === 'beside') {
    return value
  }
  report('SANDBOX', 'must be either allow or unset')
  return undefined
}

/** Reads the `LIVE_*` variables, which configure the vendor application and its callbacks. */
export const readLiveSettings = (reader: SettingsReader, isSandbox: boolean) => {
  const { string, secret, secretList, integer, choice, list, ipRanges, report } = reader
  const vendorUrl = readVendorUrl(reader, isSandbox)
  for (const variable of ['LIVE_SDK_APP_ID', 'LIVE_ADMIN_ACCOUNT']) {
    if (string(variable) === undefined) {
      report(variable, 'is required with LIVE_BASE_URL')
    }
  }
  const secretKey = secret('LIVE_SECRET_KEY') ?? ''
  if (secretKey === '') {
    report('LIVE_SECRET_KEY', 'is required with LIVE_BASE_URL')
  }

  const callbackTokens = secretList('LIVE_CALLBACK_TOKEN')
  const allowsUnsigned = choice('LIVE_CALLBACK_UNSIGNED', '', ['', 'allow']) === 'allow'
  if (callbackTokens.length === 0 && !allowsUnsigned) {
    report(
      'LIVE_CALLBACK_TOKEN',
      'is required. Enable callback authentication at the vendor, or set LIVE_CALLBACK_UNSIGNED=allow to accept unsigned callbacks',
    )
  }
  // Not `secretList`, which would read a lone comma as no secret at all.
  const pathSecrets = secret('LIVE_CALLBACK_PATH_SECRET')?.split(/\s*[,\n]\s*/) ?? []
  const reportWeakSecrets = (variable: string, secrets: readonly string[]): void => {
    const weakness = isSandbox ? undefined : secrets.map(findSecretWeakness).find((message) => message !== undefined)
    if (weakness !== undefined) {
      report(variable, weakness)
    }
  }
  reportWeakSecrets('LIVE_CALLBACK_TOKEN', callbackTokens)
  if (callbackTokens.some((token) => Buffer.byteLength(token) > maxTokenBytes)) {
    report('LIVE_CALLBACK_TOKEN', `must be at most ${maxTokenBytes} bytes, which is the vendor's limit`)
  }
  // The example key from the documentation is allowed for a loopback URL, because a manually started sandbox uses it.
  if (vendorUrl && !isLoopback(vendorUrl) && exampleSecrets.has(secretKey)) {
    reportWeakSecrets('LIVE_SECRET_KEY', [secretKey])
  }
  if (pathSecrets.length <= 2 && pathSecrets.every((pathSecret) => /^[\w.~=+-]{1,128}$/.test(pathSecret))) {
    reportWeakSecrets('LIVE_CALLBACK_PATH_SECRET', pathSecrets)
  } else {
    report(
      'LIVE_CALLBACK_PATH_SECRET',
      'must be at most 128 characters and contain only letters, digits, and . _ ~ = + - (it is part of a URL). During a rotation, write NEW,OLD',
    )
  }

  const callbackProbe = choice('LIVE_CALLBACK_PROBE', 'false', ['true', 'false']) === 'true'
  if (callbackProbe && string('PUBLIC_URL') === undefined) {
    report('LIVE_CALLBACK_PROBE', 'requires PUBLIC_URL, to which the test callbacks are sent')
  }

  const trustedOperators = list('TRUSTED_OPERATORS')
  if (trustedOperators.includes(string('LIVE_ADMIN_ACCOUNT') ?? '')) {
    report(
      'TRUSTED_OPERATORS',
      'must not list LIVE_ADMIN_ACCOUNT, because a call in that name without a command shows that its secret is used elsewhere. Give your backend its own admin account',
    )
  }

  return {
    baseUrl: vendorUrl?.href.replace(/\/+$/, '') ?? '',
    sdkAppId: integer('LIVE_SDK_APP_ID', 0, 1, maxAppId),
    adminAccount: string('LIVE_ADMIN_ACCOUNT') ?? '',
    /** The accounts whose outside actions are expected. */
    trustedOperators,
    secretKey,
    timeoutMs: integer('LIVE_TIMEOUT_MS', 5000, 100, 60_000),
    /** The maximum number of calls per second to each vendor API. */
    rateLimit: integer('LIVE_RATE_LIMIT', 200, 1, 10_000),
    /** The tokens that callbacks may be signed with. The list can be empty only if LIVE_CALLBACK_UNSIGNED allows unsigned callbacks. */
    callbackTokens,
    callbackPathSecret: pathSecrets[0],
    /** Also accepted, until the vendor has switched to the new URL. */
    previousCallbackPathSecret: pathSecrets[1],
    /** Whether to send a test callback through the public URL after a quiet minute. */
    callbackProbe,
    /** The operator's statement that a proxy queues callbacks while this process is stopped. */
    proxyHoldsCallbacks: choice('PROXY_HOLDS_CALLBACKS', 'false', ['true', 'false']) === 'true',
    callbackKeep: list('LIVE_CALLBACK_KEEP'),
    /** The size limit of the inbox. 0 disables it. */
    callbackInboxBytes: integer('LIVE_CALLBACK_INBOX_MB', 1024, 0, 1_048_576) * 1024 * 1024,
    recordOnAir: choice('LIVE_RECORD_ON_AIR', isSandbox ? 'true' : 'false', ['true', 'false']) === 'true',
    callbackAllowedIps: ipRanges('LIVE_CALLBACK_ALLOWED_IPS'),
    /** The backends that every callback is forwarded to. */
    callbackForwardUrls: readForwardUrls(reader),
  }
}

/** Reads the URLs that callbacks are forwarded to. The operator sets them, so they may have a query string and point to any network. */
const readForwardUrls = ({ secretList, report }: SettingsReader): readonly string[] => {
  const urls = secretList('LIVE_CALLBACK_FORWARD_URL')
  const isValid = (url: string): boolean => {
    const { protocol = '', username, password, hash } = URL.parse(url) ?? {}
    return /^https?:$/.test(protocol) && !username && !password && !hash && !/\s/.test(url)
  }
  if (!urls.every(isValid) || new Set(urls).size < urls.length) {
    report(
      'LIVE_CALLBACK_FORWARD_URL',
      'must be a comma-separated list of distinct https:// or http:// URLs, without credentials or a fragment',
    )
  }
  return urls.filter(isValid)
}

const readVendorUrl = ({ env, url, string, report }: SettingsReader, isSandbox: boolean): URL | undefined => {
  const vendorUrl = url('LIVE_BASE_URL')
  if (string('LIVE_BASE_URL') === undefined) {
    const otherVariables = listVendorVariables(env).join(', ')
    if (otherVariables === '') {
      report('LIVE_BASE_URL', 'is required to run the service on its own. To run it with a sandbox instead, use `npm start`')
    } else {
      report('LIVE_BASE_URL', `is required with ${otherVariables}. Set it to the vendor's URL, or unset those variables to use a sandbox`)
    }
  }
  if (!vendorUrl || isLoopback(vendorUrl)) {
    return vendorUrl
  }
  if (isSandbox && vendorUrl.protocol === 'https:') {
    report('SANDBOX', 'must be unset, because an https:// LIVE_BASE_URL points to the real vendor, not a sandbox')
  }
  if (!isSandbox && vendorUrl.protocol === 'http:') {
    report(
      'LIVE_BASE_URL',
      'must start with https://. Plain HTTP is allowed only for localhost, or for a remote sandbox with SANDBOX=allow',
    )
  }
  return vendorUrl
}
