import { createHmac } from 'node:crypto'
import type { Settings } from './load-settings.js'

/**
 * Lets two processes compare their vendor credentials and callback secrets. The result may be public: like the UserSig that every user of
 * the application has, it is an HMAC under the secret key.
 */
export const fingerprintCredentials = (live: Settings['live']): string => {
  const credentials = [
    live.baseUrl,
    live.sdkAppId,
    live.adminAccount,
    live.callbackTokens.toSorted(),
    live.callbackPathSecret,
    live.previousCallbackPathSecret,
  ]
  return createHmac('sha256', live.secretKey).update(JSON.stringify(credentials)).digest('hex').slice(0, 8)
}
