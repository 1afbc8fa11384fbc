import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { createCertificate } from '../../double/certificate.js'
import { startExternalProgram } from '../programs/documented-programs.js'
import { findFreePort } from '../runner/free-port.js'
import { createProxyClient, type TlsProxy } from '../clients/proxy-client.js'

/** Starts Caddy with a shipped Caddyfile and environment until the test ends. Only the addresses and the certificate are replaced. */
export const startCaddy = async (caddyfile: string, instancePorts: readonly number[]): Promise<TlsProxy> => {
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
  onTestFinished(async () => {
    await caddy.kill()
    certificate.remove()
    await rm(directory, { recursive: true })
  })
  await expect.poll(() => caddy.output()).toContain('serving initial configuration')

  return { log: () => caddy.output(), send: createProxyClient(url, certificate.cert) }
}
