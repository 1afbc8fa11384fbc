import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ensureTestSigningKey, testLedgerOrigin } from './audit-key.js'
import { allScopes, buildKeyEntry } from './keys-file.js'
import { closedAddress } from '../faults/unreachable.js'

/** The vendor application that all tests use. */
export const sdkAppId = 1400000000
export const adminAccount = 'administrator'
export const secretKey = '00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff'
export const token = 'a-callback-token'

/**
 * Returns all required service settings except the store. API keys come from the file that `writeKey` creates. The drift scan is
 * disabled, because tests send callbacks for rooms that the vendor does not have, and the scan would record that as drift.
 * @param vendorUrl the vendor's base URL. The default is unreachable.
 */
export const buildTestSettings = (directory: string, vendorUrl = `http://${closedAddress}`) => ({
  PORT: '0',
  DATA_DIR: directory,
  AUDIT_SIGNING_KEY_FILE: ensureTestSigningKey(),
  LEDGER_ORIGIN: testLedgerOrigin,
  API_KEYS_FILE: join(directory, 'keys.json'),
  LIVE_BASE_URL: vendorUrl,
  LIVE_SDK_APP_ID: String(sdkAppId),
  LIVE_ADMIN_ACCOUNT: adminAccount,
  LIVE_SECRET_KEY: secretKey,
  LIVE_CALLBACK_TOKEN: token,
  RECONCILE_RATE: '0',
  // Tests send no callback during a restart, so it misses none.
  PROXY_HOLDS_CALLBACKS: 'true',
})

/** Writes an API keys file with one key that has every scope. Returns the file's path and the key's secret. */
export const writeKey = async (directory: string, fields: object = {}): Promise<{ file: string; secret: string }> => {
  const secret = 'a-key-for-trying'
  const file = join(directory, 'keys.json')
  await writeFile(file, JSON.stringify([{ ...buildKeyEntry(secret, allScopes, 'all'), ...fields }]))
  return { file, secret }
}

/** Creates a function that sends JSON requests with an API key and parses the JSON responses. */
export const createApiCaller =
  (secret: string) =>
  async (url: string, method: string, body?: object, headers: Readonly<Record<string, string>> = {}) => {
    const response = await fetch(url, {
      method,
      headers: { Authorization: `Bearer ${secret}`, ...(body && { 'Content-Type': 'application/json' }), ...headers },
      ...(body && { body: JSON.stringify(body) }),
    })
    return { status: response.status, body: JSON.parse(await response.text()) }
  }
export type ApiCaller = ReturnType<typeof createApiCaller>
