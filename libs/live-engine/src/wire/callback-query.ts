import { signCallback } from './callback-sign.js'

export interface CallbackQueryParams {
  readonly sdkAppId: number
  readonly command: string
  /** Of callback authentication; undefined = it is off. */
  readonly token?: string | undefined
  /** Unix seconds. */
  readonly requestTime: number
  /** The client and platform that caused the callback; some callbacks do not name them. */
  readonly origin?: { readonly clientIp: string; readonly platform: string } | undefined
}

/**
 * The full address of one callback. What the vendor does with a configured address that has a query of its own is not
 * documented; here the parameters go behind it.
 */
export const addCallbackQuery = (configured: string, callback: CallbackQueryParams): URL => {
  const { sdkAppId, command, token, requestTime, origin } = callback
  const url = new URL(configured)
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
