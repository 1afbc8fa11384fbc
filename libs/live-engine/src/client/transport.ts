import type { ProxySettings } from '#outbound/settings'
import type { VendorClock } from '../vendor-clock.js'

/** The result of an HTTP request: the response body if the status is 200, or else a failure code and any error body. */
export type HttpResult =
  | { readonly ok: true; readonly body: Uint8Array }
  | { readonly ok: false; readonly cause: string; readonly body?: Uint8Array }

/**
 * A response's `Date` in Unix milliseconds, with the value of `performance.now()` on arrival. If the local clock is months ahead, no response
 * arrives, because the vendor's certificate appears to have expired.
 */
export type VendorClockReading = { readonly time: number; readonly readAt: number } | 'certificate-expired'

/** The abort reason that distinguishes a shutdown from a timeout. */
export const shutdownAbortReason = Symbol('shutdown')

/** The maximum response size, which is larger than any real vendor response. The transport stops reading at this limit. */
const maxResponseBytes = 1024 * 1024

/**
 * Creates a transport that posts JSON over a pool of keep-alive connections, as the vendor recommends (see https://trtc.io/document/63398).
 *
 * A failed request never throws. It returns a failure code without the HTTP client's error message, because that message could contain the
 * URL, which includes the secret UserSig.
 */
export const createTransport = (baseUrl: string, connectTimeoutMs: number, proxy?: ProxySettings, vendorClock?: VendorClock) => {
  const { origin, pathname } = new URL(baseUrl)
  const prefix = pathname.replace(/\/+$/, '')
  // Disable the pool's own timeouts, so that only the abort signal sets the deadline.
  const limits = { headersTimeout: 0, bodyTimeout: 0, maxResponseSize: maxResponseBytes }
  const options = { pool: { connections: 64, ...limits }, connectTimeoutMs }
  // Import undici lazily, because worker threads and CLI commands load this file even if they never call the vendor.
  const poolPromise = import('#outbound').then(({ createDispatcher }) => createDispatcher(proxy, options))
  const headers = { 'content-type': 'application/json', accept: 'application/json' }
  let clockReading: VendorClockReading | undefined
  return {
    /** Returns what the latest request revealed about the vendor's clock. */
    getClockReading: (): VendorClockReading | undefined => clockReading,
    /** @param signal Aborts the request on timeout or shutdown, even while the response body is being read. */
    post: async (path: string, body: string, signal: AbortSignal): Promise<HttpResult> => {
      let status: number | undefined
      try {
        const pool = await poolPromise
        const sentAt = performance.now()
        const response = await pool.request({ origin, method: 'POST', path: prefix + path, headers, body, signal })
        status = response.statusCode
        const time = Date.parse(String(response.headers['date']))
        clockReading = Number.isNaN(time) ? undefined : { time, readAt: performance.now() }
        // An error page may come from a proxy of ours.
        if (clockReading && status === 200) {
          vendorClock?.noteResponse(time, sentAt)
        }
        // Always consume the body, or the connection cannot be reused.
        const bytes = await response.body.bytes()
        return status === 200 ? { ok: true, body: bytes } : { ok: false, cause: `http-${status}`, body: bytes }
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'CERT_HAS_EXPIRED') {
          clockReading = 'certificate-expired'
        }
        if (signal.aborted) {
          return { ok: false, cause: signal.reason === shutdownAbortReason ? 'shutdown' : 'timeout' }
        }
        return { ok: false, cause: classifyTransportError(error as NodeJS.ErrnoException, status) }
      }
    },
    close: async (): Promise<void> => (await poolPromise).close(),
  }
}

const classifyTransportError = ({ code }: NodeJS.ErrnoException, status: number | undefined): string => {
  if (status !== undefined && status !== 200) {
    return `http-${status}`
  }
  if (code === 'UND_ERR_RES_EXCEEDED_MAX_SIZE') {
    return 'oversized-answer'
  }
  if (code === 'UND_ERR_CONNECT_TIMEOUT') {
    return 'timeout'
  }
  return status === undefined ? 'connection' : 'truncated-answer'
}
