import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Agent, request } from 'undici'
import { expect, onTestFinished } from 'vitest'
import { createCertificate } from '../double/certificate.js'
import { startExternalProgram } from './documented-programs.js'
import { findFreePort } from './free-port.js'

export interface Caddy {
  /** Sends a POST over TLS, or a GET if there is no body. Like the vendor, it disconnects after the timeout and never retries. */
  send(path: string, options?: { readonly body?: object; readonly timeoutMs?: number }): Promise<number | 'no response'>
  log(): string
}

/** Starts Caddy with a shipped Caddyfile and environment until the test ends. Only the addresses and the certificate are replaced. */
export const startCaddy = async (caddyfile: string, instancePorts: readonly number[]): Promise<Caddy> => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-caddy-'))
  const certificate = await createCertificate()
  const url = `https://127.0.0.1:${await findFreePort()}`
  const config = (await readFile(caddyfile, 'utf8'))
    .replace(/^\{\n(\tadmin off\n)?/m, '{\n\tadmin off\n\tauto_https off\n\tdefault_bind 127.0.0.1\n')
    .replaceAll(/127\.0\.0\.1:3000|service-a:3000 service-b:3000/g, instancePorts.map((port) => `127.0.0.1:${port}`).join(' '))
    .replace(/^(ledger\.example\.org|:8080) \{/m, `${url} {\n\ttls ${certificate.caFile} key.pem`)
  // The network guard does not cover Caddy, so no shipped address may remain.
  expect(config).not.toMatch(/:3000\b/)
  await writeFile(join(directory, 'Caddyfile'), config)
  await writeFile(join(directory, 'key.pem'), certificate.key)

  const [, variable, value] = /^Environment=(\w+)=(.*)$/m.exec(await readFile('deploy/systemd/caddy.conf', 'utf8'))!
  const caddy = startExternalProgram('caddy', ['run'], { cwd: directory, env: { HOME: directory, [variable!]: value! } })
  // The vendor does not document its HTTP version, so this client offers both.
  const dispatcher = new Agent({ connect: { ca: certificate.cert }, allowH2: true })
  onTestFinished(async () => {
    await dispatcher.destroy()
    await caddy.kill()
    certificate.remove()
    await rm(directory, { recursive: true })
  })
  await expect.poll(() => caddy.output(), { timeout: 60_000 }).toContain('serving initial configuration')

  return {
    log: () => caddy.output(),
    send: async (path, { body, timeoutMs = 30_000 } = {}) => {
      try {
        // This timeout starts when the request has been sent, so a slow TLS handshake on a busy machine cannot cancel it.
        const options = { dispatcher, headersTimeout: timeoutMs }
        const response = await request(url + path, body ? { ...options, method: 'POST', body: JSON.stringify(body) } : options)
        await response.body.dump()
        return response.statusCode
      } catch {
        return 'no response'
      }
    },
  }
}
