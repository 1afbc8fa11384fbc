import { connect, type Socket } from 'node:net'

/** A request that is written to the socket as is, without validation or escaping. */
export interface RawRequest {
  readonly method: string
  readonly path: string
  /** Names may repeat. `Host` and `Content-Length` are added if they are missing. */
  readonly headers: readonly (readonly [name: string, value: string])[]
  readonly body?: Buffer
  /** Whether the request leaves the connection unusable or makes the server close it. */
  readonly closesConnection?: boolean
}

export interface RawHttpResponse {
  readonly status: number
  readonly headers: ReadonlyMap<string, string>
  readonly body: string
}

/** Why there was no response: the connection was closed, or the request timed out. */
export type NoResponseReason = 'closed' | 'timeout'

const timeoutMs = 30_000

/** Creates a client that sends one request at a time over a keep-alive connection, and reconnects if the server closes it. */
export const createRawClient = (host: string, port: number) => {
  let socket: Socket | undefined
  let received = Buffer.alloc(0)
  let notify: () => void = () => undefined

  const open = (): Socket => {
    if (socket && !socket.destroyed && socket.writable && !socket.readableEnded) {
      return socket
    }
    socket?.destroy()
    received = Buffer.alloc(0)
    const newSocket = connect({ host, port })
    newSocket.on('data', (chunk) => {
      if (newSocket !== socket) {
        return
      }
      received = Buffer.concat([received, chunk])
      notify()
    })
    // A connection error is handled by the `close` event that follows it.
    newSocket.on('error', () => undefined)
    newSocket.on('close', () => newSocket === socket && notify())
    return (socket = newSocket)
  }

  const parseResponse = (method: string): { response: RawHttpResponse; length: number } | undefined => {
    for (let from = 0; ;) {
      const end = received.indexOf('\r\n\r\n', from)
      if (end < 0) {
        return undefined
      }
      const [statusLine = '', ...headerLines] = received.subarray(from, end).toString('latin1').split('\r\n')
      const status = Number(/^HTTP\/1\.1 (\d{3}) /.exec(statusLine)?.[1])
      from = end + 4
      if (status >= 100 && status < 200) {
        continue
      }
      const headers = new Map(
        headerLines.map((text) => [text.slice(0, text.indexOf(':')).toLowerCase(), text.slice(text.indexOf(':') + 1).trim()]),
      )
      const body = parseBody(received.subarray(from), headers, method === 'HEAD' || status === 204 || status === 304)
      return body && { response: { status, headers, body: body.text }, length: from + body.length }
    }
  }

  return {
    send: async ({ method, path, headers, body, closesConnection = false }: RawRequest): Promise<RawHttpResponse | NoResponseReason> => {
      const connection = open()
      const hasHeader = (name: string): boolean => headers.some(([headerName]) => headerName.toLowerCase() === name)
      const allHeaders = [
        ...(hasHeader('host') ? [] : [['Host', `${host}:${port}`] as const]),
        ...headers,
        ...(body && !hasHeader('content-length') && !hasHeader('transfer-encoding')
          ? [['Content-Length', String(body.length)] as const]
          : []),
      ]
      const head = `${method} ${path} HTTP/1.1\r\n${allHeaders.map(([name, value]) => `${name}: ${value}\r\n`).join('')}\r\n`
      connection.write(Buffer.concat([Buffer.from(head, 'latin1'), body ?? Buffer.alloc(0)]))
      const deadline = performance.now() + timeoutMs
      for (;;) {
        const parsed = parseResponse(method)
        if (parsed) {
          received = received.subarray(parsed.length)
          if (closesConnection || parsed.response.headers.get('connection') === 'close') {
            connection.destroy()
          }
          return parsed.response
        }
        if (connection.destroyed || connection.readableEnded) {
          return 'closed'
        }
        const remainingMs = deadline - performance.now()
        if (remainingMs <= 0) {
          connection.destroy()
          return 'timeout'
        }
        await new Promise<void>((resolve) => {
          const timer = setTimeout(resolve, remainingMs)
          notify = () => {
            clearTimeout(timer)
            resolve()
          }
        })
      }
    },
    close: (): void => void socket?.destroy(),
  }
}

const parseBody = (
  rest: Buffer,
  headers: ReadonlyMap<string, string>,
  hasNoBody: boolean,
): { text: string; length: number } | undefined => {
  if (hasNoBody) {
    return { text: '', length: 0 }
  }
  if (headers.get('transfer-encoding') !== 'chunked') {
    const length = Number(headers.get('content-length') ?? 0)
    return rest.length < length ? undefined : { text: rest.subarray(0, length).toString(), length }
  }
  const chunks: Buffer[] = []
  for (let offset = 0; ;) {
    const end = rest.indexOf('\r\n', offset)
    if (end < 0) {
      return undefined
    }
    const size = Number.parseInt(rest.subarray(offset, end).toString('latin1'), 16)
    if (rest.length < end + 2 + size + 2) {
      return undefined
    }
    chunks.push(rest.subarray(end + 2, end + 2 + size))
    offset = end + 2 + size + 2
    if (size === 0) {
      return { text: Buffer.concat(chunks).toString(), length: offset }
    }
  }
}
