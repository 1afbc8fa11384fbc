import { lookup as dnsLookup } from 'node:dns'
import type { IncomingHttpHeaders } from 'node:http'
import { buildConnector, request } from 'undici'
import { describeConnectionFailure } from '#formats'
import { createDispatcher, type ProxySettings } from '#outbound'
import { type DeliveryAllowlist, assertHostAllowed, assertProxiedHostAllowed, createRestrictedLookup } from './target-allowlist.js'

/** Caps the `Retry-After` delay at one hour. */
const maxRetryAfterMs = 3_600_000

/**
 * Parses the `Retry-After` header of a 429 or 503 response. Its value is a number of seconds or a date (RFC 9110, section 10.2.3, and
 * RFC 6585, section 4). If a gateway and its backend each send one, the longer delay satisfies both.
 * @returns The delay in milliseconds, or undefined if the response does not ask for a delay.
 */
const parseRetryAfter = (status: number, headers: IncomingHttpHeaders): number | undefined => {
  if (status !== 429 && status !== 503) {
    return undefined
  }
  // Compute the delay relative to the response's `Date` header, so that it is correct even if the target's clock is wrong.
  const now = parseHttpDate(listValues(headers['date'])[0] ?? '') || Date.now()
  const delaysMs = listValues(headers['retry-after'])
    .map((value) => (/^\d+$/.test(value) ? Number(value) * 1000 : parseHttpDate(value) - now))
    .filter((delayMs) => delayMs > 0)
  return delaysMs.length > 0 ? Math.min(Math.max(...delaysMs), maxRetryAfterMs) : undefined
}

/** A repeated header arrives as several lines, or as one line with commas. The comma after a date's weekday separates nothing. */
const listValues = (header: string | readonly string[] = []): readonly string[] =>
  [header].flat().flatMap((line) => line.split(/(?<=\d|GMT),/).map((value) => value.trim()))

/** One of the three HTTP date formats omits the time zone, which is always GMT (RFC 9110, section 5.6.7). */
const parseHttpDate = (text: string): number =>
  /^(Mon|Tue|Wed|Thu|Fri|Sat|Sun)/.test(text) ? Date.parse(text.endsWith('GMT') ? text : `${text} GMT`) : NaN

/** The response status, or the reason why there was no response. `retryAfter` is the delay that the target asked for, in milliseconds. */
export type HttpPostResult = ({ readonly status: number } | { readonly failure: string }) & {
  readonly retryAfter?: number | undefined
}

export const isSuccessResponse = (result: HttpPostResult): result is Extract<HttpPostResult, { status: number }> =>
  'status' in result && result.status >= 200 && result.status < 300

/** The timeout for a whole attempt, from the DNS lookup to the end of the response. */
const defaultTimeoutMs = 10_000
/** How long a hanging target may delay shutdown. */
const shutdownGraceMs = 2_000
/** The maximum number of response bytes to read. Draining the body allows the connection to be reused. */
const maxResponseBytes = 64 * 1024

interface PostOptions {
  /** The timeout for the whole attempt. Defaults to 10 s. */
  readonly timeoutMs?: number | undefined
}

export interface DeliveryNetworkOptions {
  /** Defaults to Node's `dns.lookup`. */
  readonly lookup?: typeof dnsLookup
  /** The certificate authorities to trust. Defaults to Node's built-in list. */
  readonly ca?: Buffer
  readonly proxy?: ProxySettings | undefined
}

/**
 * Creates the HTTP client that posts deliveries. It does not follow redirects.
 * @param allowlist The client refuses to connect to private addresses that are not in this list. Pass undefined to disable the check
 *   for URLs that the operator has configured.
 */
export const createDeliveryClient = (
  allowlist: DeliveryAllowlist | undefined,
  { lookup = dnsLookup, ca, proxy }: DeliveryNetworkOptions = {},
) => {
  // Deliveries do not need HTTP/2, and it would give a malicious target more ways to exhaust resources.
  const connectOptions = { timeout: defaultTimeoutMs, allowH2: false, ca }
  const connect = buildConnector(allowlist ? { ...connectOptions, lookup: createRestrictedLookup(allowlist, lookup) } : connectOptions)
  const agent = createDispatcher(proxy, {
    pool: { connections: 32, headersTimeout: defaultTimeoutMs, bodyTimeout: defaultTimeoutMs },
    ca,
    beforeTunnel: allowlist && ((hostname) => assertProxiedHostAllowed(hostname, allowlist, lookup)),
    connectDirectly: (options, done) => {
      try {
        if (allowlist) {
          assertHostAllowed(options.hostname, allowlist)
        }
        connect(options, done)
      } catch (error) {
        done(error as Error, null)
      }
    },
  })
  return {
    /** Sends one request. It never throws, and reports failures in the result instead. */
    post: async (
      url: string,
      headers: Readonly<Record<string, string>>,
      body: string | Uint8Array,
      options: PostOptions = {},
    ): Promise<HttpPostResult> => {
      const { timeoutMs = defaultTimeoutMs } = options
      // undici does not reject an aborted request that is still waiting for a connection, so the timeout needs its own promise.
      // Aborting still ensures that the request is not sent later.
      const timeout = Promise.withResolvers<never>()
      const controller = new AbortController()
      const timer = setTimeout(() => {
        const reason = new Error(`no response within ${timeoutMs / 1000} s`)
        timeout.reject(reason)
        controller.abort(reason)
      }, timeoutMs)
      const { signal } = controller
      try {
        const pendingResponse = request(url, { dispatcher: agent, method: 'POST', headers, body, signal })
        const response = await Promise.race([pendingResponse, timeout.promise])
        const result = { status: response.statusCode, retryAfter: parseRetryAfter(response.statusCode, response.headers) }
        await response.body.dump({ limit: maxResponseBytes, signal }).catch(() => undefined)
        return result
      } catch (error) {
        const { code, message } = error as NodeJS.ErrnoException
        return { failure: code === undefined ? message : describeConnectionFailure(code) }
      } finally {
        clearTimeout(timer)
      }
    },
    /** Closes the connections when `pendingWork` resolves, or after two seconds if that is sooner. */
    closeAfter: async (pendingWork: Promise<unknown>): Promise<void> => {
      const timer = setTimeout(() => void agent.destroy(), shutdownGraceMs)
      await pendingWork
      clearTimeout(timer)
      await agent.destroy()
    },
  }
}
export type DeliveryClient = ReturnType<typeof createDeliveryClient>
