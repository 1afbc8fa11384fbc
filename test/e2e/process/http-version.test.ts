import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { createSecureServer } from 'node:http2'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { createCertificate } from '../../double/certificate.js'
import { runProgram } from '../../support/programs/program.js'
import { setUpServiceProcesses } from '../../support/service/service-processes.js'

const { getDirectory } = setUpServiceProcesses()

// With HTTP/2, a retry would reuse a connection that a firewall has silently dropped.
it('uses HTTP/1.1 without a proxy, even if the server offers HTTP/2', async () => {
  const { cert, key, caFile, remove } = await createCertificate()
  onTestFinished(remove)
  const versions = new Set()
  const server = createSecureServer({ cert, key, allowHTTP1: true }, (request, response) => {
    versions.add(request.httpVersion)
    response.writeHead(401).end()
  })
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const keyFile = join(getDirectory(), 'api-key')
  await writeFile(keyFile, 'a-key-for-this-test', { mode: 0o600 })

  const args = ['export', '--url', `https://127.0.0.1:${server.address().port}`, '--key-file', keyFile, '--out', 'record.ndjson']
  await runProgram(args, { NODE_EXTRA_CA_CERTS: caFile }, getDirectory()).ended

  expect(versions).toEqual(new Set(['1.1']))
})
