import { join } from 'node:path'

/** The settings that open a fixture's data directory without the built-in sandbox. */
export const buildReleaseSettings = (dataDirectory: string, vendorUrl: string) => ({
  PORT: '0',
  DATA_DIR: dataDirectory,
  SANDBOX: 'allow',
  LIVE_BASE_URL: vendorUrl,
  LIVE_SDK_APP_ID: '1400000000',
  LIVE_ADMIN_ACCOUNT: 'administrator',
  LIVE_SECRET_KEY: '00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff',
  LIVE_CALLBACK_TOKEN: 'a-callback-token',
  API_KEYS_FILE: join(dataDirectory, 'sandbox-api-keys.json'),
  RECONCILE_RATE: '0',
  LOG_LEVEL: 'fatal',
})
