import type { FastifyInstance } from 'fastify'

/** Turns every `Location` path into an absolute URL. Clients need this if a proxy serves the service under a base path. */
export const useAbsoluteLocationHeaders = (fastify: FastifyInstance, publicUrl: string): void => {
  fastify.addHook('onSend', (_request, reply, _payload, done) => {
    const location = reply.getHeader('location')
    if (typeof location === 'string' && location.startsWith('/')) {
      void reply.header('Location', publicUrl + location)
    }
    done()
  })
}
