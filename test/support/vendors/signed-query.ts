import { signCallback } from '#live-engine/wire'
import { sdkAppId, token } from '../service/test-settings.js'

/**
 * Builds the query string of a callback, signed with the current time.
 * @param parameters Further parameters, such as `CallbackCommand`. They can also replace `SdkAppid`, `RequestTime`, and `Sign`.
 */
export const buildSignedQuery = (parameters: Readonly<Record<string, string>> = {}, signingToken = token): URLSearchParams => {
  const RequestTime = String(Math.floor(Date.now() / 1000))
  return new URLSearchParams({ SdkAppid: String(sdkAppId), RequestTime, Sign: signCallback(signingToken, RequestTime), ...parameters })
}
