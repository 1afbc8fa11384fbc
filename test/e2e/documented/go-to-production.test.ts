import { randomBytes } from 'node:crypto'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { readCodeBlock } from '../../support/documented-programs.js'
import { callProgram } from '../../support/call-program.js'
import { runProgram, serve, waitForUrl } from '../../support/program.js'

const guide = 'docs/how-to/go-to-production.md'

describe('the rehearsal in the production guide', () => {
  it('records a room, with one .env for the sandbox and the service', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'room-ledger-production-'))
    onTestFinished(() => rm(directory, { recursive: true, force: true }))
    const changes = (await readFile(guide, 'utf8')).match(/(?<=^- `)\w+=[^`]+(?=`$)/gm)!
    const settings = [await readCodeBlock(guide, 'LEDGER_ORIGIN='), ...changes].join('\n')
    await writeFile(
      join(directory, '.env'),
      settings.replace('APP_ID=…', 'APP_ID=1600012345').replaceAll('…', () => randomBytes(32).toString('hex')),
    )
    const command = await readCodeBlock(guide, 'keys add operator')
    const { stdout: apiKey } = await callProgram(command.trim().replace('npx room-ledger ', '').split(' '), {}, directory)

    const sandbox = runProgram(['sandbox'], { SANDBOX_PORT: '0' }, directory)
    onTestFinished(() => void sandbox.kill('SIGTERM'))
    const [, vendorUrl] = await sandbox.waitForOutput(/listening at (\S+)/)
    const service = serve(directory, { PORT: '0', LIVE_BASE_URL: vendorUrl! })
    onTestFinished(async () => {
      service.kill('SIGTERM')
      await service.ended
    })
    const url = await waitForUrl(service)
    const connect = await callProgram(
      ['connect', '--url', url, '--yes', '--wait', '0'],
      { LIVE_BASE_URL: vendorUrl!, PUBLIC_URL: url },
      directory,
    )
    expect(connect).toMatchObject({ code: 0 })
    const [, body] = /-d '(.*)'/.exec(await readCodeBlock(guide, '_sandbox/act'))!
    await fetch(`${vendorUrl}/_sandbox/act`, { method: 'POST', body })

    const headers = { Authorization: `Bearer ${apiKey.trim()}` }
    await expect
      .poll(async () => (await fetch(`${url}/v1/rooms/live-1`, { headers })).json(), { timeout: 30_000 })
      .toMatchObject({ owner: 'anna' })
  })
})
