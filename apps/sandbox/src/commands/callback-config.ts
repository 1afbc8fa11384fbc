import { fitsBytes, limits } from '#live-engine/wire'
import type { CallbackTarget } from '../callback-sender.js'
import { done, illegal, refuse, type Outcome } from '../outcome.js'
import { isHttpUrl } from '../settings.js'
import { isStrings } from '../read-json.js'

type Config = (target: CallbackTarget, body: Record<string, unknown>) => Outcome

const configure: Config = (target, { Url: url, CallbackCommandList: commands }) => {
  if (typeof url !== 'string' || !isHttpUrl(url)) return illegal('Url must begin with http:// or https://')
  if (!isStrings(commands)) return illegal('CallbackCommandList must be an array of strings')
  Object.assign(target, { url, commands })
  return done()
}
const missing = () => refuse(100301, 'callback configuration does not exist')

/** The commands of `v4/live_config/`, by the last part of their path. */
export const configCommands: ReadonlyMap<string, Config> = new Map(
  Object.entries<Config>({
    // The first time only.
    set_callback: (target, body) =>
      target.url === undefined ? configure(target, body) : refuse(100300, 'callback configuration already exists'),
    update_callback: (target, body) => (target.url === undefined ? missing() : configure(target, body)),
    get_callback: ({ url, commands }) => (url === undefined ? missing() : done({ Url: url, CallbackCommandList: commands })),
    // May be repeated, and replaces the token at once; only the first time both fields are required (tc 647/69528).
    set_callback_token: (target, body) => {
      const kept = target.token === undefined ? {} : { Token: target.token, IsTokenEnable: target.tokenEnabled }
      const { Token: token, IsTokenEnable: tokenEnabled } = { ...kept, ...body }
      if (typeof token !== 'string' || token === '' || !fitsBytes(token, limits.callbackTokenBytes))
        return illegal(`Token must be a string of 1 to ${limits.callbackTokenBytes} bytes`)
      if (typeof tokenEnabled !== 'boolean') return illegal('IsTokenEnable must be a boolean')
      Object.assign(target, { token, tokenEnabled })
      return done()
    },
    get_callback_token: ({ token, tokenEnabled }) =>
      token === undefined ? refuse(100302, 'token configuration does not exist') : done({ Token: token, IsTokenEnable: tokenEnabled }),
  }),
)
