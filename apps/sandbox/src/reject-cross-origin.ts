import { isIP } from 'node:net'
import type { FastifyInstance } from 'fastify'

/**
 * Refuses what the pages of others make a browser send: a developer's browser runs on the same machine, and nothing here asks
 * for a credential. A form needs no permission to post, but names its `Origin`. A page can also give its own name the address
 * of this machine (DNS rebinding): such a name has a dot, so that only addresses and names of a local network are served.
 */
export function rejectCrossOriginRequests(app: FastifyInstance): void {
  app.addHook('onRequest', async ({ headers: { origin, host } }, reply) => {
    const isOwn = origin === undefined || origin === `http://${host}`
    if (isOwn && (host === undefined || isLocalName(host))) {
      return
    }
    await reply
      .code(403)
      .send({ ok: false, error: isOwn ? 'call the sandbox by its address or localhost' : 'pages of other origins are refused' })
  })
}

const isLocalName = (host: string): boolean => {
  const name = host.replace(/:\d*$/, '').toLowerCase()
  return isIP(name.replace(/^\[(.*)\]$/, '$1')) !== 0 || !name.includes('.') || name.endsWith('.localhost')
}
