import { signCallback } from './callback-sign.js'

export interface CallbackQueryParams {
  readonly sdkAppId: number
  readonly command: string
  /** The callback authentication token. Undefined if signing is disabled. */
  readonly token?: string | undefined
  /** When the callback is sent, in Unix seconds. */
  readonly requestTime: number
  /** The IP address and platform of the client that caused the callback. Some callback types omit them. */
  readonly origin?: { readonly clientIp: string; readonly platform: string } | undefined
}

/**
 * Adds a callback's query parameters to the configured URL. If the URL already has a query string, the parameters are appended to it. The
 * vendor does not document how it handles that case.
 */
export const addCallbackQuery = (configuredUrl: string, callback: CallbackQueryParams): URL => {
  const { sdkAppId, command, token, requestTime, origin } = callback
  const url = new URL(configuredUrl)
  url.hash = ''
  const parameters = {
    SdkAppid: String(sdkAppId),
    CallbackCommand: command,
    contenttype: 'json',
    ...(origin && { ClientIP: origin.clientIp, OptPlatform: origin.platform }),
    ...(token !== undefined && { Sign: signCallback(token, requestTime), RequestTime: String(requestTime) }),
  }
  for (const [name, value] of Object.entries(parameters)) {
    url.searchParams.append(name, value)
  }
  return url
}
