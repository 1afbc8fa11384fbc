import { hash, timingSafeEqual } from 'node:crypto'

/** `stale` = signed too long ago, or with a clock too far ahead. */
export type CallbackSignVerdict = 'ok' | 'missing' | 'stale' | 'wrong'

/**
 * Signs a callback as the vendor does: lower-case hex SHA-256 of the token with the time behind it (trtc 64412).
 * It covers neither body nor command, so it is only as safe as the transport.
 * @param requestTime Unix seconds.
 */
export const signCallback = (token: string, requestTime: number | string): string => hash('sha256', `${token}${requestTime}`, 'hex')

/**
 * Checks `Sign` and `RequestTime` of a callback's query.
 *
 * The time is looked at first: a stale signature is stale whatever it says. Every token is tried, in constant time, so
 * that nothing shows which of them (two during a rotation) fits, nor how nearly.
 * @param tokens those that are valid now; with none, nothing is right.
 * @param now Unix milliseconds.
 * @param toleranceSeconds how far RequestTime may be off, either way; the vendor advises one minute.
 */
export const verifyCallbackSign = (
  { sign, requestTime }: { readonly sign?: string | undefined; readonly requestTime?: string | undefined },
  tokens: readonly string[],
  now: number,
  toleranceSeconds = 60,
): CallbackSignVerdict => {
  if (!sign || !requestTime) {
    return 'missing'
  }
  if (!/^\d{1,12}$/.test(requestTime)) {
    return 'wrong'
  }
  if (Math.abs(now - Number(requestTime) * 1000) > toleranceSeconds * 1000) {
    return 'stale'
  }
  const given = Buffer.from(sign)
  const right = tokens.map((token) => isSame(Buffer.from(signCallback(token, requestTime)), given))
  return right.includes(true) ? 'ok' : 'wrong'
}

/** Every signature has the same length, so length reveals nothing. */
const isSame = (right: Buffer, given: Buffer): boolean => right.length === given.length && timingSafeEqual(right, given)

/**
 * Why a sender is not believed. `sign-stale` = signed too long ago, or with a clock too far ahead; `sign-old` = first seen too long
 * ago; `doubled` = a parameter comes twice, so that two readers would read two things.
 */
export type SenderRefusal =
  | { readonly refused: 'doubled'; readonly parameter: string }
  | { readonly refused: 'other-application' | `sign-${Exclude<CallbackSignVerdict, 'ok'> | 'old'}` }

/** The sender, as the address of the callback names it. */
export interface VerifiedSender {
  readonly refused?: undefined
  /** The command that it names; may be missing. */
  readonly command?: string | undefined
  readonly clientIp?: string | undefined
  readonly optPlatform?: string | undefined
}

export interface CallbackVerifierOptions {
  readonly sdkAppId: number
  /** Tokens of callback authentication that are valid now; with none, callbacks need no signature. */
  readonly callbackTokens: readonly string[]
}

/**
 * Finds out from a callback's query whether the vendor sent it, before anything of its body is looked at.
 * @returns takes the query as parsed (names in whatever case, since the vendor's own pages differ in it) and the time, in Unix milliseconds
 */
export const createCallbackVerifier = ({ sdkAppId, callbackTokens }: CallbackVerifierOptions) => {
  const isAlive = createReplayWindow()
  return (sent: Readonly<Record<string, unknown>>, now: number): VerifiedSender | SenderRefusal => {
    const query = new Map<string, string>()
    for (const [parameter, value] of Object.entries(sent)) {
      const name = parameter.toLowerCase()
      if (typeof value !== 'string' || query.has(name)) {
        return { refused: 'doubled', parameter }
      }
      query.set(name, value)
    }
    if (query.get('sdkappid') !== String(sdkAppId)) {
      return { refused: 'other-application' }
    }
    if (callbackTokens.length > 0) {
      const requestTime = query.get('requesttime')
      const verdict = verifyCallbackSign({ sign: query.get('sign'), requestTime }, callbackTokens, now)
      if (verdict !== 'ok') {
        return { refused: `sign-${verdict}` }
      }
      if (!isAlive(Number(requestTime), now)) {
        return { refused: 'sign-old' }
      }
    }
    // An English edition of the vendor's overview calls the parameter `WebhookCommand` (trtc 64412).
    const command = query.get('callbackcommand') || query.get('webhookcommand')
    return { command, clientIp: query.get('clientip'), optPlatform: query.get('optplatform') }
  }
}

/** Milliseconds. */
const signLifeMs = 60_000

/**
 * A Sign holds for a minute from its RequestTime, and a vendor's clock that runs ahead by a minute would double that for a client
 * that overheard it. So it also ends a minute after it was first seen here. A sender whose clock is wrong loses nothing by it: of
 * one with the right time no Sign lasts longer either.
 * @returns whether a Sign that is right is still to be taken
 */
export const createReplayWindow = () => {
  const firstSeen = new Map<number, number>()
  /** @param requestTime Unix seconds @param now Unix milliseconds */
  return (requestTime: number, now: number): boolean => {
    const seenAt = firstSeen.get(requestTime)
    if (seenAt !== undefined) {
      return now - seenAt <= signLifeMs
    }
    if (requestTime * 1000 > now) {
      // A second has one entry, and what its own time has ended needs none: two minutes of them at the most.
      for (const time of firstSeen.keys()) {
        if (now - time * 1000 > signLifeMs) {
          firstSeen.delete(time)
        }
      }
      firstSeen.set(requestTime, now)
    }
    return true
  }
}
