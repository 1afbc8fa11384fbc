import { readFileSync } from 'node:fs'
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { createCertificate, type Certificate } from '../../double/certificate.js'
import { createProxyClient, type TlsProxy } from '../clients/proxy-client.js'
import { startExternalProgram } from '../programs/documented-programs.js'
import { findFreePort } from '../runner/free-port.js'

/** Runs nginx with this content in its `http` block until the test ends. `files` are written next to the configuration. */
export const runNginx = async (site: string, files: Readonly<Record<string, string | Buffer>> = {}) => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-nginx-'))
  // Under root, the workers run as another user, and buffer large bodies here.
  await chmod(directory, 0o711)
  // The network guard does not cover nginx, so no shipped address may remain.
  expect(site).not.toMatch(/:3000\b|\b443\b/)
  const tempPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path temp;`).join(' ')
  const main = 'daemon off; pid nginx.pid; error_log stderr info; events { worker_connections 768; }'
  await writeFile(join(directory, 'nginx.conf'), `${main} http { access_log access.log; ${tempPaths}\n${site} }`)
  for (const [name, content] of Object.entries(files)) {
    await writeFile(join(directory, name), content)
  }

  const nginx = startExternalProgram('nginx', ['-p', directory, '-c', join(directory, 'nginx.conf')])
  onTestFinished(async () => {
    await nginx.kill()
    await rm(directory, { recursive: true })
  })
  await expect.poll(() => nginx.output()).toMatch(/start worker process \d+/)
  return { stop: () => nginx.kill(), log: () => nginx.output() + readFileSync(join(directory, 'access.log'), 'utf8') }
}

/** Starts nginx with the shipped configuration until the test ends. Only the addresses and the certificate are replaced. */
export const startNginx = async (
  servicePort: number,
  options: { readonly port?: number; readonly certificate?: Certificate } = {},
): Promise<TlsProxy & { stop(): Promise<unknown> }> => {
  const certificate = options.certificate ?? (await createCertificate())
  onTestFinished(() => certificate.remove())
  const address = `127.0.0.1:${options.port ?? (await findFreePort())}`
  const site = (await readFile('deploy/nginx.conf', 'utf8'))
    .replace('listen 443', `listen ${address}`)
    .replaceAll('127.0.0.1:3000', `127.0.0.1:${servicePort}`)
    .replace(/\S+fullchain\.pem/, certificate.caFile)
    .replace(/\S+privkey\.pem/, 'key.pem')
  return { ...(await runNginx(site, { 'key.pem': certificate.key })), send: createProxyClient(`https://${address}`, certificate.cert) }
}
