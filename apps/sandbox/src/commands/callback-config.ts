import { fitsByteLimit, vendorLimits } from '#live-engine/wire'
import type { CallbackTarget } from '../callback-sender.js'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'
import { isHttpUrl } from '../settings.js'
import { isStringArray } from '../read-json.js'

type Config = (target: CallbackTarget, body: Record<string, unknown>) => object | void

const configure: Config = (target, { Url: url, CallbackCommandList: commands }) => {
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

/** The commands of `v4/live_config/`, by the last part of their path. */
export const configCommandHandlers: ReadonlyMap<string, Config> = new Map(
  Object.entries<Config>({
    // The first time only.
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
    // May be repeated, and replaces the token at once; only the first time both fields are required (tc 647/69528).
    set_callback_token: (target, body) => {
      const kept = target.token === undefined ? {} : { Token: target.token, IsTokenEnable: target.tokenEnabled }
      const { Token: token, IsTokenEnable: tokenEnabled } = { ...kept, ...body }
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
