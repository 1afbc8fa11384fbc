import { isIP } from 'node:net'
import type { FastifyInstance } from 'fastify'

/**
 * Rejects requests that other websites trigger in a browser. The developer's browser runs on the same machine, and the sandbox needs
 * no credentials. A cross-site form can post without a preflight, but it always sends `Origin`. A site can also point its own domain
 * at this machine (DNS rebinding). Such a domain contains a dot, so only IP addresses and local host names are accepted as `Host`.
 */
export function rejectCrossOriginRequests(app: FastifyInstance): void {
  app.addHook('onRequest', async ({ headers: { origin, host } }, reply) => {
    const isSameOrigin = origin === undefined || origin === `http://${host}`
    if (isSameOrigin && (host === undefined || isLocalHost(host))) {
      return
    }
    await reply.code(403).send({
      ok: false,
      error: isSameOrigin ? 'call the sandbox by its IP address or as localhost' : 'cross-origin requests are not allowed',
    })
  })
}

const isLocalHost = (host: string): boolean => {
  const name = host.replace(/:\d*$/, '').toLowerCase()
  return isIP(name.replace(/^\[(.*)\]$/, '$1')) !== 0 || !name.includes('.') || name.endsWith('.localhost')
}
