import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { findUnknownAuthority } from '#outbound'
import { createCertificate } from '../../../test/double/certificate.js'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { startHttpProxy } from '../../../test/support/servers/http-proxy.js'
import { buildTestSettings } from '../../../test/support/service/test-settings.js'

const startServer = async (expiresAt?: Date) => {
  const { cert, key, remove } = await createCertificate(expiresAt)
  remove()
  const requests: string[] = []
  const server = createServer({ cert, key }, (request, response) => response.end(String(requests.push(request.url))))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return { port: server.address().port, cert, requests }
}

it.each(['LIVE_BASE_URL', 'AUDIT_CHECKPOINT_SINK', 'LIVE_CALLBACK_FORWARD_URL'])('names the unknown authority of %s', async (variable) => {
  const { port, requests } = await startServer()
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-doctor-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const env = { ...buildTestSettings(directory), LIVE_TIMEOUT_MS: '100', [variable]: `https://127.0.0.1:${port}` }

  const { stdout } = await callProgram(['doctor'], env, directory)

  expect(stdout).toMatch(new RegExp(`^fix +certificate +${variable}: .*authority \\(CN=localhost\\).*NODE_EXTRA_CA_CERTS`, 'm'))
  expect(requests).toEqual([])
})

it('finds the authority through a proxy', async () => {
  const [{ port }, proxy] = await Promise.all([startServer(), startHttpProxy()])

  expect(await findUnknownAuthority(`https://vendor.test:${port}`, proxy.url)).toBe('CN=localhost')
})

it('does not report a trusted authority', async () => {
  const { port, cert } = await startServer()
  const authorities = getCACertificates()
  onTestFinished(() => setDefaultCACertificates(authorities))
  setDefaultCACertificates([cert])

  expect(await findUnknownAuthority(`https://127.0.0.1:${port}`, undefined)).toBeUndefined()
})

it.each([
  [-1, /^fix +certificate +PUBLIC_URL: .* expired at /m],
  [2, /^note +certificate +PUBLIC_URL: .* expires at /m],
  [60, /^ok +certificate +PUBLIC_URL: /m],
])('reports a public certificate that has %i days left', async (days, finding) => {
  const { port, cert, requests } = await startServer(new Date(Date.now() + days * 86_400_000))
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-doctor-'))
  const authorities = getCACertificates()
  onTestFinished(() => {
    rmSync(directory, { recursive: true })
    setDefaultCACertificates(authorities)
  })
  setDefaultCACertificates([cert])
  const env = { ...buildTestSettings(directory), LIVE_TIMEOUT_MS: '100', PUBLIC_URL: `https://127.0.0.1:${port}` }

  expect((await callProgram(['doctor'], env, directory)).stdout).toMatch(finding)
  expect(requests).toEqual([])
})
