import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { loadSettings, isVendorConfigured, withEnvFile, type Environment, type Settings } from '#platform/settings'

/**
 * Returns the process environment merged with `.env`. The process environment takes precedence.
 * @throws SettingsError
 */
export const readEnv = (): Environment => withEnvFile(process.env, '.env')

/** Adds the settings for sandbox mode. `LIVE_BASE_URL` and the default `API_KEYS_FILE` are placeholders until the sandbox has started. */
export const withSandboxDefaults = (env: Environment) => ({
  ...env,
  SANDBOX: env['SANDBOX'] || 'beside',
  LIVE_BASE_URL: 'http://127.0.0.1',
  LIVE_SDK_APP_ID: '1400000000',
  LIVE_ADMIN_ACCOUNT: 'administrator',
  LIVE_SECRET_KEY: randomBytes(32).toString('hex'),
  LIVE_CALLBACK_TOKEN: randomBytes(32).toString('hex'),
  LOG_LEVEL: env['LOG_LEVEL'] || 'warn',
  // Sandbox mode runs a single instance, so the signing key does not need to be shared.
  AUDIT_SIGNING_KEY_FILE: env['AUDIT_SIGNING_KEY_FILE'] || join(env['DATA_DIR'] || 'data', 'audit-key.pem'),
  API_KEYS_FILE: env['API_KEYS_FILE'] || join(env['DATA_DIR'] || 'data', 'made later'),
})

/**
 * Loads the settings the way `serve` does, with the sandbox defaults if no vendor is configured.
 * @throws SettingsError
 */
export const loadServeSettings = (env = readEnv()): Settings => loadSettings(isVendorConfigured(env) ? env : withSandboxDefaults(env))
