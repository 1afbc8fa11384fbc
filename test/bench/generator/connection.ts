import { connect } from 'node:net'

export interface ConnectionHandlers {
  /** Returns the next request, or undefined to close the connection. */
  readonly next: () => Promise<string | undefined> | string | undefined
  readonly onResponse: (response: string, latencyMs: number) => void
}

/**
 * Sends requests one after another over a keep-alive connection. It uses a raw socket because an HTTP client library would take CPU
 * time away from the program being measured.
 */
export const sendRequests = (url: string, { next, onResponse }: ConnectionHandlers): Promise<void> =>
  new Promise((resolve, reject) => {
    const { hostname, port } = new URL(url)
    const socket = connect({ host: hostname, port: Number(port), noDelay: true })
    let sentAt = 0
    let response = ''
    const send = async (): Promise<void> => {
      const requestOrPromise = next()
      const request = typeof requestOrPromise === 'object' ? await requestOrPromise : requestOrPromise
      if (request === undefined) {
        socket.destroy()
        return resolve()
      }
      sentAt = performance.now()
      socket.write(request)
    }
    socket.setEncoding('latin1')
    socket.on('connect', () => void send())
    socket
      .on('error', reject)
      .on('close', () => reject(new Error(`The connection closed unexpectedly. Partial response: ${response.slice(0, 500)}`)))
    socket.on('data', (chunk) => {
      response += String(chunk)
      if (!isCompleteResponse(response)) {
        return
      }
      onResponse(response, performance.now() - sentAt)
      response = ''
      void send()
    })
  })

const isCompleteResponse = (response: string): boolean => {
  const headersEnd = response.indexOf('\r\n\r\n')
  if (headersEnd < 0) {
    return false
  }
  const contentLength = /\r\ncontent-length: (\d+)/i.exec(response)
  return contentLength ? response.length >= headersEnd + 4 + Number(contentLength[1]) : response.endsWith('\r\n0\r\n\r\n')
}
