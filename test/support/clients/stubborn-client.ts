import { once } from 'node:events'
import { connect, type Socket } from 'node:net'

/** A client that keeps sending after the server has closed its side of the connection. */
export interface StubbornClient {
  readonly socket: Socket
  readonly text: () => string
  /** Resolves with the milliseconds from the first response byte until the connection was closed. */
  readonly closedAfterMs: Promise<number>
}

/** @param repeatedData the string to send every 100 ms while the connection is open */
export const connectStubbornClient = async (url: string, initialData: string, repeatedData: string): Promise<StubbornClient> => {
  const { hostname, port } = new URL(url)
  const socket = connect({ port: Number(port), host: hostname, allowHalfOpen: true }).on('error', () => undefined)
  await once(socket, 'connect')
  let text = ''
  let firstByteAt = Infinity
  socket.setEncoding('latin1').on('data', (chunk: string) => {
    firstByteAt = Math.min(firstByteAt, performance.now())
    text += chunk
  })
  socket.write(initialData)
  const writeTimer = setInterval(() => socket.write(repeatedData), 100)
  const closedAfterMs = new Promise<number>((resolve) =>
    socket.once('close', () => {
      clearInterval(writeTimer)
      resolve(performance.now() - firstByteAt)
    }),
  )
  return { socket, text: () => text, closedAfterMs }
}
