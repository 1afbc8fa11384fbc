import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { codeOf, startForeign } from '../../support/how-to.js'
import { needing } from '../../support/needing.js'
import { serve, urlOf } from '../../support/program.js'

needing(['openssl', 'sha256sum'], 'the commands that create the API keys file', () => {
  it('has a working example that creates an API keys file with a key that the service accepts', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'room-ledger-production-'))
    onTestFinished(() => rm(directory, { recursive: true, force: true }))
    const shell = startForeign('sh', ['-euc', await codeOf('docs/how-to/go-to-production.md', '> keys.json')], { cwd: directory })
    expect(await shell.ended).toEqual([0, null])

    const service = serve(directory, { PORT: '0', API_KEYS_FILE: 'keys.json', LOG_LEVEL: 'info' })
    onTestFinished(async () => {
      service.kill('SIGTERM')
      await service.ended
    })
    const headers = { Authorization: `Bearer ${shell.output().trim()}` }
    const response = await fetch(`${await urlOf(service)}/v1/status`, { headers })

    expect(response.status).toBe(200)
  })
})
