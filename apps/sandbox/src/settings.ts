/** Not a secret: printed in the documentation, so that anyone can sign calls to a sandbox. */
export const SANDBOX_SECRET_KEY = '00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff'

export const defaultSandboxSettings = {
  port: 3001,
  host: '127.0.0.1',
  sdkAppId: 1400000000,
  adminAccounts: ['administrator'] as readonly string[],
  secretKey: SANDBOX_SECRET_KEY,
  // The rest has no variable: only a test has reason to change it.
  /** Calls of one API a second, as at the vendor. */
  rateLimit: 200,
  /** Pause between two creates of one room id, as at the vendor. */
  createIntervalMs: 1000,
  /** How long a call that a fault leaves unanswered is kept open. */
  hangMs: 30_000,
  /** Time for the answer to a callback; the Chat webhooks' 2 s (trtc 34354). */
  callbackTimeoutMs: 2000,
}

/** The sandbox's settings. Only main.ts reads the environment. */
export interface SandboxSettings extends Readonly<typeof defaultSandboxSettings> {
  readonly callbackUrl?: string
  readonly callbackToken?: string
  readonly stateFile?: string
  /** Only these (and the administrators) may own rooms; unset = every account counts as imported. */
  readonly importedAccounts?: readonly string[]
}

/**
 * Reads the settings; an empty variable counts as unset.
 * @returns the settings, or one line for each variable that cannot be used. Values are not repeated: one of them is a key.
 */
export function readSandboxSettings(env: NodeJS.ProcessEnv): { settings: SandboxSettings } | { problems: string[] } {
  const problems: string[] = []
  const text = (name: string) => env[name]?.trim() || undefined
  const list = (name: string) =>
    text(name)
      ?.split(',')
      .map((item) => item.trim())
      .filter((item) => item !== '')
  const integer = (name: string, fallback: number, highest: number) => {
    const value = text(name)
    if (value === undefined) {
      return fallback
    }
    if (/^\d{1,15}$/.test(value) && Number(value) <= highest) {
      return Number(value)
    }
    problems.push(`${name} must be a whole number from 0 to ${highest}`)
    return fallback
  }
  const callbackUrl = text('SANDBOX_CALLBACK_URL')
  if (callbackUrl !== undefined && !isHttpUrl(callbackUrl)) {
    problems.push('SANDBOX_CALLBACK_URL must be an http or https address')
  }
  const settings: SandboxSettings = {
    ...defaultSandboxSettings,
    // PORT is for platforms that hand every program its port; a service that forks us has a PORT of its own in the environment.
    port: integer(text('SANDBOX_PORT') === undefined ? 'PORT' : 'SANDBOX_PORT', defaultSandboxSettings.port, 65535),
    // Not HOST, which says where a service is open to others: here nobody is asked for a credential.
    host: text('SANDBOX_HOST') ?? defaultSandboxSettings.host,
    sdkAppId: integer('SANDBOX_SDK_APP_ID', defaultSandboxSettings.sdkAppId, 4294967295),
    adminAccounts: list('SANDBOX_ADMIN_ACCOUNTS') ?? defaultSandboxSettings.adminAccounts,
    secretKey: text('SANDBOX_SECRET_KEY') ?? defaultSandboxSettings.secretKey,
    callbackUrl,
    callbackToken: text('SANDBOX_CALLBACK_TOKEN'),
    stateFile: text('SANDBOX_STATE_FILE'),
    importedAccounts: list('SANDBOX_IMPORTED_ACCOUNTS'),
  }
  if (settings.adminAccounts.length === 0) {
    problems.push('SANDBOX_ADMIN_ACCOUNTS must name at least one account')
  }
  return problems.length > 0 ? { problems } : { settings }
}

/** True if the vendor would take it as a callback address (trtc 74157: http or https). */
export function isHttpUrl(value: string): boolean {
  return URL.canParse(value) && /^https?:$/.test(new URL(value).protocol)
}
