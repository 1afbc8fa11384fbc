import { Agent, request } from 'undici'
import { onTestFinished } from 'vitest'

export interface TlsProxy {
  /** Sends a POST over TLS, or a GET if there is no body. Like the vendor, it disconnects after the timeout and never retries. */
  send(path: string, options?: { readonly body?: object; readonly timeoutMs?: number }): Promise<number | 'no response'>
  log(): string
}

export const createProxyClient = (url: string, ca: Buffer): TlsProxy['send'] => {
  // The vendor does not document its HTTP version, so this client offers both.
  const dispatcher = new Agent({ connect: { ca }, allowH2: true })
  onTestFinished(() => dispatcher.destroy())
  return async (path, { body, timeoutMs = 30_000 } = {}) => {
    try {
      // This timeout starts when the request has been sent, so a slow TLS handshake on a busy machine cannot cancel it.
      const options = { dispatcher, headersTimeout: timeoutMs }
      const response = await request(url + path, body ? { ...options, method: 'POST', body: JSON.stringify(body) } : options)
      await response.body.dump()
      return response.statusCode
    } catch {
      return 'no response'
    }
  }
}
