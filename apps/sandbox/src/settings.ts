/** This key is not secret. The documentation publishes it so that anyone can sign calls to a sandbox. */
export const SANDBOX_SECRET_KEY = '00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff'

export const defaultSandboxSettings = {
  port: 3001,
  host: '127.0.0.1',
  sdkAppId: 1400000000,
  adminAccounts: ['administrator'] as readonly string[],
  secretKey: SANDBOX_SECRET_KEY,
  // The remaining settings have no environment variable, because only tests need to change them.
  /** The maximum calls per second to each API. The default matches the real vendor. */
  rateLimit: 200,
  /** The minimum time before the same room ID can be created again. The default matches the real vendor. */
  createIntervalMs: 1000,
  /** How long a connection stays open when an injected fault withholds the response. */
  hangMs: 30_000,
  /** The timeout for a callback response. The vendor documents 2 s for its Chat webhooks (see https://trtc.io/document/34354). */
  callbackTimeoutMs: 2000,
}

/** The sandbox's settings. Only main.ts reads the environment. */
export interface SandboxSettings extends Readonly<typeof defaultSandboxSettings> {
  readonly callbackUrl?: string
  readonly callbackToken?: string
  readonly stateFile?: string
  /** If set, only these accounts and the admin accounts may own rooms. Otherwise, any account is accepted. */
  readonly importedAccounts?: readonly string[]
}

/**
 * Reads the settings from environment variables. An empty variable counts as unset.
 * @returns the settings, or a message for each invalid variable. Messages never include values, because a value may be the secret key.
 */
export function readSandboxSettings(env: NodeJS.ProcessEnv): { settings: SandboxSettings } | { problems: string[] } {
  const problems: string[] = []
  const readString = (name: string) => env[name]?.trim() || undefined
  const readList = (name: string) =>
    readString(name)
      ?.split(',')
      .map((item) => item.trim())
      .filter((item) => item !== '')
  const readInteger = (name: string, fallback: number, max: number) => {
    const value = readString(name)
    if (value === undefined) {
      return fallback
    }
    if (/^\d{1,15}$/.test(value) && Number(value) <= max) {
      return Number(value)
    }
    problems.push(`${name} must be a whole number from 0 to ${max}`)
    return fallback
  }
  const callbackUrl = readString('SANDBOX_CALLBACK_URL')
  if (callbackUrl !== undefined && !isHttpUrl(callbackUrl)) {
    problems.push('SANDBOX_CALLBACK_URL must be an http or https URL')
  }
  const settings: SandboxSettings = {
    ...defaultSandboxSettings,
    // Hosting platforms set PORT. SANDBOX_PORT takes precedence, because a sandbox started by the service inherits the service's PORT.
    port: readInteger(readString('SANDBOX_PORT') === undefined ? 'PORT' : 'SANDBOX_PORT', defaultSandboxSettings.port, 65535),
    // HOST is deliberately ignored. Operators set it to expose the service to the network, but the sandbox has no authentication.
    host: readString('SANDBOX_HOST') ?? defaultSandboxSettings.host,
    sdkAppId: readInteger('SANDBOX_SDK_APP_ID', defaultSandboxSettings.sdkAppId, 4294967295),
    adminAccounts: readList('SANDBOX_ADMIN_ACCOUNTS') ?? defaultSandboxSettings.adminAccounts,
    secretKey: readString('SANDBOX_SECRET_KEY') ?? defaultSandboxSettings.secretKey,
    callbackUrl,
    callbackToken: readString('SANDBOX_CALLBACK_TOKEN'),
    stateFile: readString('SANDBOX_STATE_FILE'),
    importedAccounts: readList('SANDBOX_IMPORTED_ACCOUNTS'),
  }
  if (settings.adminAccounts.length === 0) {
    problems.push('SANDBOX_ADMIN_ACCOUNTS must name at least one account')
  }
  return problems.length > 0 ? { problems } : { settings }
}

/**
 * Returns true if the vendor would accept the value as a callback URL, which must use http or https (see https://trtc.io/document/74157).
 */
export function isHttpUrl(value: string): boolean {
  return URL.canParse(value) && /^https?:$/.test(new URL(value).protocol)
}
