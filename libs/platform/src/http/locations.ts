import type { FastifyInstance } from 'fastify'

/** Makes each `Location` that is a path a whole address: for a service below a path, which only the proxy's clients know. */
export const useAbsoluteLocations = (fastify: FastifyInstance, publicUrl: string): void => {
  fastify.addHook('onSend', (_request, reply, _payload, done) => {
    const location = reply.getHeader('location')
    if (typeof location === 'string' && location.startsWith('/')) {
      void reply.header('Location', publicUrl + location)
    }
    done()
  })
}
