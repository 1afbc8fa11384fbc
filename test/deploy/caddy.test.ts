import { once } from 'node:events'
import { createServer } from 'node:http'
import { describe, expect, it, onTestFinished } from 'vitest'
import { startCaddy } from '../support/servers/caddy.js'
import { findFreePort } from '../support/runner/free-port.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'

const ownerChangePath = '/callbacks/live/the-path-secret?CallbackCommand=Live.CallbackAfterChangeOwner&Sign=the-signature'
const giftHookPath = '/callbacks/live/the-path-secret?callbackcommand=Live.CallbackBeforeSendGift&Sign=the-signature'

/** Simulates an instance whose store is down. Returns the list to which it adds the body of each POST. */
const startUnreadyInstance = async (port: number): Promise<string[]> => {
  const bodies: string[] = []
  const server = createServer((request, response) => {
    let body = ''
    request.on('data', (chunk) => (body += chunk))
    request.once('end', () => {
      if (request.method === 'POST') {
        bodies.push(body)
      }
      response.writeHead(request.url === '/health/ready' ? 503 : 200).end()
    })
  })
  await once(server.listen(port, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return bodies
}

withRequiredPrograms(['caddy'], 'the shipped proxy configurations', () => {
  describe.each([
    ['deploy/Caddyfile', 1],
    ['deploy/cluster/Caddyfile', 2],
  ])('%s', (caddyfile, instanceCount) => {
    const findPorts = () => Promise.all(Array.from({ length: instanceCount }, findFreePort))

    it('delivers a callback whose sender has stopped waiting, but fails a before-hook at once', async () => {
      const ports = await findPorts()
      const caddy = await startCaddy(caddyfile, ports)

      expect([502, 503]).toContain(await caddy.send(giftHookPath, { body: { gift: 1 } }))
      expect(await caddy.send(ownerChangePath, { body: { change: 1 }, timeoutMs: 200 })).toBe('no response')
      const bodies = await startUnreadyInstance(ports.at(-1)!)

      await expect.poll(() => bodies).toEqual(['{"change":1}'])
    })

    it('passes callbacks, before-hooks, and the inbox report while the store is down', async () => {
      const ports = await findPorts()
      await startUnreadyInstance(ports.at(-1)!)
      const caddy = await startCaddy(caddyfile, ports)

      expect(await caddy.send(ownerChangePath, { body: {} })).toBe(200)
      expect(await caddy.send(giftHookPath, { body: {} })).toBe(200)
      expect(await caddy.send('/v1/callbacks')).toBe(200)
    })

    it('logs a failed callback without its path secret and signature', async () => {
      const caddy = await startCaddy(caddyfile, await findPorts())
      await caddy.send(giftHookPath, { body: {} })

      await expect.poll(() => caddy.log()).toContain('http.log.error')
      expect(caddy.log()).not.toMatch(/the-path-secret|the-signature/)
    })
  })
})
