import { hash, timingSafeEqual } from 'node:crypto'

/** A signature is accepted if its time is this close to ours. No callback arrives while the clocks differ by more. */
export const signatureToleranceMs = 60_000

/** The result of verifying a signature. `stale` means that the signature is too old or that the sender's clock is too far ahead. */
export type CallbackSignatureVerdict = 'ok' | 'missing' | 'stale' | 'wrong'

/**
 * Signs a callback the way the vendor does (see https://trtc.io/document/64412). The signature is the lowercase hex SHA-256 of the token
 * followed by the time. It does not cover the body or the callback type, so only TLS protects those from tampering.
 * @param requestTime The time in Unix seconds.
 */
export const signCallback = (token: string, requestTime: number | string): string => hash('sha256', `${token}${requestTime}`, 'hex')

/**
 * Verifies the `Sign` and `RequestTime` query parameters of a callback.
 *
 * The time is checked first, so a stale signature is reported as stale even if it is also wrong. Every token is compared in constant time,
 * so that timing does not reveal which token matched or how close a guess was.
 * @param tokens The valid tokens (two during a rotation). If the list is empty, no signature is valid.
 * @param now The current time in Unix milliseconds.
 * @param toleranceSeconds The allowed clock difference in either direction. The vendor recommends one minute.
 */
export const verifyCallbackSignature = (
  { sign, requestTime }: { readonly sign?: string | undefined; readonly requestTime?: string | undefined },
  tokens: readonly string[],
  now: number,
  toleranceSeconds = signatureToleranceMs / 1000,
): CallbackSignatureVerdict => {
  if (!sign || !requestTime) {
    return 'missing'
  }
  if (!/^\d{1,12}$/.test(requestTime)) {
    return 'wrong'
  }
  if (Math.abs(now - Number(requestTime) * 1000) > toleranceSeconds * 1000) {
    return 'stale'
  }
  const received = Buffer.from(sign)
  const matches = tokens.map((token) => isSameSignature(Buffer.from(signCallback(token, requestTime)), received))
  return matches.includes(true) ? 'ok' : 'wrong'
}

/** Compares two signatures in constant time. The length check leaks nothing, because all valid signatures have the same length. */
const isSameSignature = (expected: Buffer, actual: Buffer): boolean =>
  expected.length === actual.length && timingSafeEqual(expected, actual)

/**
 * Why a callback failed verification:
 * - `sign-stale`: the signature is too old, or the sender's clock is too far ahead.
 * - `sign-old`: the signature was first seen too long ago.
 * - `doubled`: a query parameter is repeated, so two parsers could read different values.
 */
export type CallbackVerificationFailure =
  | { readonly refused: 'doubled'; readonly parameter: string }
  | { readonly refused: 'other-application' | `sign-${Exclude<CallbackSignatureVerdict, 'ok'> | 'old'}` }

/** The sender's details from the query string of a verified callback. */
export interface VerifiedSender {
  readonly refused?: undefined
  /** The callback type (`CallbackCommand`) from the query string, if present. */
  readonly command?: string | undefined
  readonly clientIp?: string | undefined
  readonly optPlatform?: string | undefined
}

export interface CallbackVerifierOptions {
  readonly sdkAppId: number
  /** The valid callback authentication tokens. If the list is empty, callbacks need no signature. */
  readonly callbackTokens: readonly string[]
}

/**
 * Creates a function that verifies that a callback came from the vendor. It needs only the query string, so it can run before the body is
 * read. Parameter names are case-insensitive, because the vendor's documentation is inconsistent.
 * @returns a function that takes the parsed query and the current time in Unix milliseconds
 */
export const createCallbackVerifier = ({ sdkAppId, callbackTokens }: CallbackVerifierOptions) => {
  const isWithinReplayWindow = createReplayWindow()
  return (rawQuery: Readonly<Record<string, unknown>>, now: number): VerifiedSender | CallbackVerificationFailure => {
    const query = new Map<string, string>()
    for (const [parameter, value] of Object.entries(rawQuery)) {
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
      const verdict = verifyCallbackSignature({ sign: query.get('sign'), requestTime }, callbackTokens, now)
      if (verdict !== 'ok') {
        return { refused: `sign-${verdict}` }
      }
      if (!isWithinReplayWindow(Number(requestTime), now)) {
        return { refused: 'sign-old' }
      }
    }
    // One English version of the vendor's overview calls the parameter `WebhookCommand` (see https://trtc.io/document/64412).
    const command = query.get('callbackcommand') || query.get('webhookcommand')
    return { command, clientIp: query.get('clientip'), optPlatform: query.get('optplatform') }
  }
}

/**
 * Limits how long an intercepted signature can be replayed. A signature is valid for one minute after its RequestTime, so a sender whose
 * clock is a minute ahead would extend the window to two minutes. To prevent this, a signature also expires one minute after it is first
 * seen. The window is therefore at most one minute, even if the sender's clock is ahead.
 * @returns a function that checks whether a valid signature is still within its window
 */
export const createReplayWindow = () => {
  const firstSeen = new Map<number, number>()
  /** `requestTime` is in Unix seconds, and `now` is in Unix milliseconds. */
  return (requestTime: number, now: number): boolean => {
    const seenAt = firstSeen.get(requestTime)
    if (seenAt !== undefined) {
      return now - seenAt <= signatureToleranceMs
    }
    if (requestTime * 1000 > now) {
      // Drop entries whose RequestTime has expired. There is one entry per second, so the map covers at most two minutes.
      for (const time of firstSeen.keys()) {
        if (now - time * 1000 > signatureToleranceMs) {
          firstSeen.delete(time)
        }
      }
      firstSeen.set(requestTime, now)
    }
    return true
  }
}
