import { fitsByteLimit, vendorLimits } from '#live-engine/wire'
import type { CallbackTarget } from '../callback-sender.js'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'
import { isHttpUrl } from '../settings.js'
import { isStringArray } from '../read-json.js'

type ConfigHandler = (target: CallbackTarget, body: Record<string, unknown>) => object | void

const configure: ConfigHandler = (target, { Url: url, CallbackCommandList: commands }) => {
  if (typeof url !== 'string' || !isHttpUrl(url)) {
    throw invalidParameterError('Url must begin with http:// or https://')
  }
  if (!isStringArray(commands)) {
    throw invalidParameterError('CallbackCommandList must be an array of strings')
  }
  Object.assign(target, { url, commands })
}
const assertConfigured = ({ url }: CallbackTarget): void => {
  if (url === undefined) {
    throw new VendorApiError(100301, 'callback configuration does not exist')
  }
}

/** The handlers for `v4/live_config/`, keyed by the last path segment. */
export const configCommandHandlers: ReadonlyMap<string, ConfigHandler> = new Map(
  Object.entries<ConfigHandler>({
    // The vendor accepts `set_callback` only for the initial setup, when no callback URL is configured yet.
    set_callback: (target, body) => {
      if (target.url !== undefined) {
        throw new VendorApiError(100300, 'callback configuration already exists')
      }
      configure(target, body)
    },
    update_callback: (target, body) => {
      assertConfigured(target)
      configure(target, body)
    },
    get_callback: (target) => {
      assertConfigured(target)
      return { Url: target.url, CallbackCommandList: target.commands }
    },
    // Unlike `set_callback`, this command can be called repeatedly. It replaces the token immediately. The first call must include both
    // `Token` and `IsTokenEnable`. Later calls may omit either field (see https://www.tencentcloud.com/document/product/647/69528).
    set_callback_token: (target, body) => {
      const current = target.token === undefined ? {} : { Token: target.token, IsTokenEnable: target.tokenEnabled }
      const { Token: token, IsTokenEnable: tokenEnabled } = { ...current, ...body }
      if (typeof token !== 'string' || token === '' || !fitsByteLimit(token, vendorLimits.callbackTokenBytes)) {
        throw invalidParameterError(`Token must be a string of 1 to ${vendorLimits.callbackTokenBytes} bytes`)
      }
      if (typeof tokenEnabled !== 'boolean') {
        throw invalidParameterError('IsTokenEnable must be a boolean')
      }
      Object.assign(target, { token, tokenEnabled })
    },
    get_callback_token: ({ token, tokenEnabled }) => {
      if (token === undefined) {
        throw new VendorApiError(100302, 'token configuration does not exist')
      }
      return { Token: token, IsTokenEnable: tokenEnabled }
    },
  }),
)
