import type { FastifyReply } from 'fastify'

/** Returns a signal that aborts when the client disconnects and no longer needs a response. */
export const createDisconnectSignal = (reply: FastifyReply): AbortSignal => {
  const controller = new AbortController()
  reply.raw.once('close', () => controller.abort())
  return controller.signal
}
