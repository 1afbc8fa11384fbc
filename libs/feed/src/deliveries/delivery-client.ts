import { lookup as dnsLookup } from 'node:dns'
import type { IncomingHttpHeaders } from 'node:http'
import { Agent, buildConnector, request } from 'undici'
import { type DeliveryAllowlist, assertHostAllowed, createRestrictedLookup } from './target-allowlist.js'

/** Milliseconds. A target that asks for more is tried after an hour. */
const maxRetryAfterMs = 3_600_000

/**
 * How long a target wants to be left alone: `Retry-After` with 429 or 503, in seconds or as a date (RFC 9110, section 10.2.3;
 * RFC 6585, section 4).
 * @returns milliseconds; undefined if it does not say
 */
const readRetryAfter = (status: number, headers: IncomingHttpHeaders): number | undefined => {
  const value = headers['retry-after']?.trim()
  if (value === undefined || (status !== 429 && status !== 503)) {
    return undefined
  }
  // Compared with the time of the answer, so that the clock there may be wrong.
  const ms = /^\d+$/.test(value) ? Number(value) * 1000 : readDate(value) - (readDate(headers.date ?? '') || Date.now())
  return ms > 0 ? Math.min(ms, maxRetryAfterMs) : undefined
}

/** Of the three forms of an HTTP date, one does not name its zone, which is GMT (RFC 9110, section 5.6.7). */
const readDate = (text: string): number =>
  /^(Mon|Tue|Wed|Thu|Fri|Sat|Sun)/.test(text) ? Date.parse(text.endsWith('GMT') ? text : `${text} GMT`) : NaN

/** An answer, or why there is none. `retryAfter`: milliseconds for which the target wants no request. */
export type PostResult = ({ readonly status: number } | { readonly failure: string }) & {
  readonly retryAfter?: number | undefined
}

export const isSuccessResponse = (answer: PostResult): answer is Extract<PostResult, { status: number }> =>
  'status' in answer && answer.status >= 200 && answer.status < 300

/** Milliseconds for the whole attempt, from the DNS lookup to the end of the answer. */
const defaultTimeoutMs = 10_000
/** Milliseconds that a target that hangs may delay the end of the service. */
const graceMs = 2_000
/** Bytes of an answer that are read and dropped, so that the connection can be reused. */
const maxRead = 64 * 1024

interface PostOptions {
  /** Milliseconds for the whole attempt. Default: 10,000. */
  readonly timeoutMs?: number | undefined
}

export interface DeliveryNetworkOptions {
  /** Default: that of Node. */
  readonly lookup?: typeof dnsLookup
  /** Certificate authorities to trust. Default: those of Node. */
  readonly ca?: Buffer
}

/**
 * Sends POST requests. Redirects are not followed.
 * @param allowed exceptions to the check of each address that is connected to; undefined: no check, an operator has chosen the address
 */
export const createDeliveryClient = (allowed: DeliveryAllowlist | undefined, { lookup = dnsLookup, ca }: DeliveryNetworkOptions = {}) => {
  // A target needs nothing of HTTP/2, which would give it more ways to use up resources.
  const usual = { timeout: defaultTimeoutMs, allowH2: false, ca }
  const connect = buildConnector(allowed ? { ...usual, lookup: createRestrictedLookup(allowed, lookup) } : usual)
  const agent = new Agent({
    connections: 32,
    headersTimeout: defaultTimeoutMs,
    bodyTimeout: defaultTimeoutMs,
    connect: (options, done) => {
      try {
        if (allowed) {
          assertHostAllowed(options.hostname, allowed)
        }
        connect(options, done)
      } catch (error) {
        done(error as Error, null)
      }
    },
  })
  return {
    /** Does not throw. */
    post: async (
      url: string,
      headers: Readonly<Record<string, string>>,
      body: string | Uint8Array,
      options: PostOptions = {},
    ): Promise<PostResult> => {
      const { timeoutMs = defaultTimeoutMs } = options
      // undici does not abort a request that waits for a connection: the wait ends here, and the request is not sent later.
      const overdue = Promise.withResolvers<never>()
      const stopping = new AbortController()
      const timer = setTimeout(() => {
        const reason = new Error(`no answer within ${timeoutMs / 1000} s`)
        overdue.reject(reason)
        stopping.abort(reason)
      }, timeoutMs)
      const { signal } = stopping
      try {
        const answering = request(url, { dispatcher: agent, method: 'POST', headers, body, signal })
        const { statusCode: status, headers: given, body: answer } = await Promise.race([answering, overdue.promise])
        await answer.dump({ limit: maxRead, signal }).catch(() => undefined)
        return { status, retryAfter: readRetryAfter(status, given) }
      } catch (error) {
        const { code, message } = error as NodeJS.ErrnoException
        return { failure: code ?? message }
      } finally {
        clearTimeout(timer)
      }
    },
    /** Closes the connections when `ending` resolves, or after two seconds at the latest. */
    closeAfter: async (ending: Promise<unknown>): Promise<void> => {
      const timer = setTimeout(() => void agent.destroy(), graceMs)
      await ending
      clearTimeout(timer)
      await agent.destroy()
    },
  }
}
export type DeliveryClient = ReturnType<typeof createDeliveryClient>
