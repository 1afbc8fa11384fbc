import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import {
  applyProxySettings,
  readProxySettings,
  SettingsError,
  createSettingsReader,
  isVariableSet,
  listEnvWarnings,
  listOverriddenSettings,
  readEnvFileVariables,
  StartupSettings,
  loadSettings,
  isVendorConfigured,
  withEnvFile,
  type Environment,
  type Settings,
} from '#platform/settings'

/**
 * Returns the process environment merged with `.env`. The process environment takes precedence.
 * @throws SettingsError
 */
export const readEnv = (): Environment => withEnvFile(process.env, '.env')

/** Lists likely mistakes in the environment and `.env`. An unreadable file is left for the commands that need it to report. */
export const readEnvWarnings = (): readonly string[] => {
  try {
    return listEnvWarnings(process.env, '.env')
  } catch (error) {
    if (error instanceof SettingsError) {
      return []
    }
    throw error
  }
}

/**
 * Lists the lines of `.env` that the environment overrides. Only `serve` and `doctor` print these warnings, because the manual passes
 * variables to other commands on purpose.
 * @throws SettingsError
 */
export const readOverrideWarnings = (): readonly string[] =>
  listOverriddenSettings(process.env, readEnvFileVariables('.env')).map(
    (name) => `${name} in .env is ignored, because the environment sets another value.`,
  )

/** @throws SettingsError */
export const readStartupSettings = (): StartupSettings => new StartupSettings(process.env, '.env')

/** Adds the settings for sandbox mode. `LIVE_BASE_URL` is a placeholder until the sandbox has started. */
export const withSandboxDefaults = (env: Environment) => {
  const dataDir = createSettingsReader(env).path('DATA_DIR') ?? 'data'
  const withDefault = (variable: string, fallback: string): string => (isVariableSet(env, variable) ? env[variable]! : fallback)
  return {
    ...env,
    SANDBOX: withDefault('SANDBOX', 'beside'),
    LIVE_BASE_URL: 'http://127.0.0.1',
    LIVE_SDK_APP_ID: '1400000000',
    LIVE_ADMIN_ACCOUNT: 'administrator',
    LIVE_SECRET_KEY: randomBytes(32).toString('hex'),
    LIVE_CALLBACK_TOKEN: randomBytes(32).toString('hex'),
    LOG_LEVEL: withDefault('LOG_LEVEL', 'warn'),
    // Sandbox mode runs a single instance, so the signing key does not need to be shared.
    AUDIT_SIGNING_KEY_FILE: withDefault('AUDIT_SIGNING_KEY_FILE', join(dataDir, 'audit-key.pem')),
    API_KEYS_FILE: withDefault('API_KEYS_FILE', join(dataDir, 'sandbox-api-keys.json')),
  }
}

/**
 * Loads the settings the way `serve` does, with the sandbox defaults if no vendor is configured.
 * @throws SettingsError
 */
export const loadServeSettings = (env = readEnv()): Settings => loadSettings(isVendorConfigured(env) ? env : withSandboxDefaults(env))

/**
 * Loads only the proxy settings. Use this in commands that do not need the rest of the configuration.
 * @throws SettingsError
 */
export const loadProxySettings = (): Settings['proxy'] => {
  const reader = createSettingsReader(readEnv())
  const proxy = readProxySettings(reader)
  if (reader.problems.length > 0) {
    throw new SettingsError(reader.problems)
  }
  return proxy
}

/**
 * Enables the configured HTTP proxy before a command runs. Invalid proxy settings are ignored here so that offline commands still work.
 * Commands that send requests report the error themselves.
 */
export const applyConfiguredProxy = async (): Promise<void> => {
  try {
    await applyProxySettings(loadProxySettings())
  } catch (error) {
    if (!(error instanceof SettingsError)) {
      throw error
    }
  }
}
