/** The body of an HTTP 200; else why there is none, in one stable word, with what came instead where that could be read. */
export type HttpResult =
  | { readonly ok: true; readonly body: Uint8Array }
  | { readonly ok: false; readonly cause: string; readonly body?: Uint8Array }

/** Why a signal was aborted that did not run out of time. */
export const shutdownAbortReason = Symbol('shutdown')

/** More than any answer of the vendor; a bigger one is not read to its end. */
const maxAnswerBytes = 1024 * 1024

/**
 * Posts JSON over a pool of connections that are kept alive, as the vendor recommends (trtc 63398).
 *
 * Never throws, and reports only the kind of a failure: messages of the HTTP client could hold the address, and with it the UserSig.
 * @param connectTimeoutMs how long one connection may take to be made.
 */
export const createTransport = (baseUrl: string, connectTimeoutMs: number) => {
  const { origin, pathname } = new URL(baseUrl)
  const prefix = pathname.replace(/\/+$/, '')
  // Deadlines are the signal's business; the pool has none of its own that could come first.
  const limits = { headersTimeout: 0, bodyTimeout: 0, maxResponseSize: maxAnswerBytes }
  // HTTP/2 would put all calls on one connection, and lose them all with it.
  const pooling = { connections: 64, allowH2: false, connect: { timeout: connectTimeoutMs } }
  // Loaded here, since threads and commands that call no vendor load this file too.
  const opening = import('undici').then(({ Pool }) => new Pool(origin, { ...pooling, ...limits }))
  const headers = { 'content-type': 'application/json', accept: 'application/json' }
  return {
    /** @param signal the deadline, or the shutdown; headers and body must be there before it. */
    post: async (path: string, body: string, signal: AbortSignal): Promise<HttpResult> => {
      let status: number | undefined
      try {
        const pool = await opening
        const response = await pool.request({ method: 'POST', path: prefix + path, headers, body, signal })
        status = response.statusCode
        // Read to its end in any case, or the connection would be lost.
        const bytes = await response.body.bytes()
        return status === 200 ? { ok: true, body: bytes } : { ok: false, cause: `http-${status}`, body: bytes }
      } catch (error) {
        if (signal.aborted) {
          return { ok: false, cause: signal.reason === shutdownAbortReason ? 'shutdown' : 'timeout' }
        }
        return { ok: false, cause: causeOf(error as NodeJS.ErrnoException, status) }
      }
    },
    close: async (): Promise<void> => (await opening).close(),
  }
}

const causeOf = ({ code }: NodeJS.ErrnoException, status: number | undefined): string => {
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
