import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { readCodeBlock } from '../../support/documented-programs.js'
import { runProgram, serve, waitForUrl } from '../../support/program.js'

describe('the command that creates the API keys file', () => {
  it('prints a key that the service accepts', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'room-ledger-production-'))
    onTestFinished(() => rm(directory, { recursive: true, force: true }))
    const command = await readCodeBlock('docs/how-to/go-to-production.md', 'keys add operator')
    const keysAdd = runProgram(command.trim().replace('npx room-ledger ', '').split(' '), { API_KEYS_FILE: 'keys.json' }, directory)
    expect(await keysAdd.ended).toMatchObject({ code: 0 })

    const service = serve(directory, { PORT: '0', API_KEYS_FILE: 'keys.json', LOG_LEVEL: 'info' })
    onTestFinished(async () => {
      service.kill('SIGTERM')
      await service.ended
    })
    const headers = { Authorization: `Bearer ${keysAdd.stdout().trim()}` }
    const response = await fetch(`${await waitForUrl(service)}/v1/status`, { headers })

    expect(response.status).toBe(200)
  })
})
