import { once } from 'node:events'
import { connect, type Socket } from 'node:net'

/** Opens a plain TCP connection, for sending requests that an HTTP client would reject or normalize. */
export const openSocket = async (url: string): Promise<Socket> => {
  const { hostname, port } = new URL(url)
  const socket = connect(Number(port), hostname)
  await once(socket, 'connect')
  return socket
}

/** Collects everything received until the peer closes or resets the connection. */
export const readUntilClosed = (socket: Socket): Promise<string> =>
  new Promise((resolve) => {
    let text = ''
    socket.setEncoding('latin1').on('data', (chunk: string) => (text += chunk))
    socket.on('error', () => undefined).on('close', () => resolve(text))
  })

export interface RawResponse {
  /** The status code, or 0 if the response was not HTTP. */
  readonly status: number
  readonly head: string
  readonly body: string
}

/** Sends a string unchanged, one byte per character, and reads the response. The request should include `Connection: close`. */
export const sendRaw = async (url: string, text: string): Promise<RawResponse> => {
  const socket = await openSocket(url)
  const responsePromise = readUntilClosed(socket)
  socket.write(Buffer.from(text, 'latin1'))
  const [head = '', body = ''] = (await responsePromise).split(/\r\n\r\n(.*)/s)
  return { status: Number(/^HTTP\/1\.1 (\d{3}) /.exec(head)?.[1] ?? 0), head, body }
}

/** Sends a GET request without normalizing its path or headers. */
export const getRaw = (url: string, path: string, headers: Readonly<Record<string, string>> = {}): Promise<RawResponse> => {
  const lines = Object.entries({ Host: new URL(url).host, Connection: 'close', ...headers }).map(([name, value]) => `${name}: ${value}`)
  return sendRaw(url, [`GET ${path} HTTP/1.1`, ...lines, '', ''].join('\r\n'))
}
