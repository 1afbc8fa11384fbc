import { connect } from 'node:net'

export interface ConnectionHandlers {
  /** Returns the next request, or undefined to close the connection. */
  readonly next: () => Promise<string | undefined> | string | undefined
  readonly answered: (answer: string, ms: number) => void
}

/**
 * Sends requests one after another over a keep-alive connection. It uses a raw socket because an HTTP client library would take CPU
 * time away from the program being measured.
 */
export const sendRequests = (url: string, { next, answered }: ConnectionHandlers): Promise<void> =>
  new Promise((resolve, reject) => {
    const { hostname, port } = new URL(url)
    const socket = connect({ host: hostname, port: Number(port), noDelay: true })
    let sentAt = 0
    let answer = ''
    const send = async (): Promise<void> => {
      const pending = next()
      const request = typeof pending === 'object' ? await pending : pending
      if (request === undefined) {
        socket.destroy()
        return resolve()
      }
      sentAt = performance.now()
      socket.write(request)
    }
    socket.setEncoding('latin1')
    socket.on('connect', () => void send())
    socket.on('error', reject).on('close', () => reject(new Error(`the connection was closed: ${answer.slice(0, 500)}`)))
    socket.on('data', (text) => {
      answer += String(text)
      if (!isWhole(answer)) {
        return
      }
      answered(answer, performance.now() - sentAt)
      answer = ''
      void send()
    })
  })

const isWhole = (answer: string): boolean => {
  const head = answer.indexOf('\r\n\r\n')
  if (head < 0) {
    return false
  }
  const length = /\r\ncontent-length: (\d+)/i.exec(answer)
  return length ? answer.length >= head + 4 + Number(length[1]) : answer.endsWith('\r\n0\r\n\r\n')
}
