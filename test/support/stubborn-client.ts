import { once } from 'node:events'
import { connect, type Socket } from 'node:net'

/** A client that keeps sending after the server has closed its side of the connection. */
export interface StubbornClient {
  readonly socket: Socket
  readonly text: () => string
  /** Resolves with the milliseconds from the first response byte until the connection was closed. */
  readonly cutOff: Promise<number>
}

/** @param drip the string to send every 100 ms while the connection is open */
export const connectStubbornClient = async (url: string, begin: string, drip: string): Promise<StubbornClient> => {
  const { hostname, port } = new URL(url)
  const socket = connect({ port: Number(port), host: hostname, allowHalfOpen: true }).on('error', () => undefined)
  await once(socket, 'connect')
  let text = ''
  let answeredAt = Infinity
  socket.setEncoding('latin1').on('data', (part: string) => {
    answeredAt = Math.min(answeredAt, performance.now())
    text += part
  })
  socket.write(begin)
  const dripping = setInterval(() => socket.write(drip), 100)
  const cutOff = new Promise<number>((resolve) =>
    socket.once('close', () => {
      clearInterval(dripping)
      resolve(performance.now() - answeredAt)
    }),
  )
  return { socket, text: () => text, cutOff }
}
