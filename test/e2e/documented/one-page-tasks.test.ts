import { rename, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { readCodeBlock, startExternalProgram, writeNpx } from '../../support/programs/documented-programs.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { programBuildDirectory } from '../../support/programs/program.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { createWorld, type World } from '../../support/service/world.js'

withRequiredPrograms(['curl', 'openssl', 'sha256sum'], 'the guides for erasure, evidence, and missing callbacks', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld({ RECONCILE_RATE: '0' })
    await writeNpx(world.directory, programBuildDirectory)
  })
  afterAll(() => world.close())

  const run = async (page: string, marker: string, variables = {}): Promise<string> => {
    const code = (await readCodeBlock(`docs/how-to/${page}.md`, marker)).replaceAll('http://127.0.0.1:3000', world.url)
    const env = { PATH: `${world.directory}:${process.env['PATH']}`, LEDGER_URL: world.url, API_KEY: world.secret, ...variables }
    const shell = startExternalProgram('sh', ['-euc', `umask 002\n${code}`], { cwd: world.directory, env })
    expect([await shell.ended, shell.output()]).toEqual([[0, null], expect.any(String)])
    return shell.output()
  }
  const buildBroadcast = (roomId: string, owner: string) => [
    buildCreateCallback(roomId, owner, Date.now() - 120_000),
    buildDestroyCallback(roomId, Date.now() - 60_000),
  ]

  it('erases an account, which a second dry run confirms', async () => {
    await sendCallbacks(world, ...buildBroadcast('evening-show', 'ann'))

    expect(await run('erase-a-person', 'dryRun')).toMatch(/"events":[1-9]/)
    const [, erasureId] = /"erasureId":"(.+?)"/.exec(await run('erase-a-person', '/v1/erasures"'))!
    await expect.poll(() => run('erase-a-person', '$ERASURE_ID', { ERASURE_ID: erasureId })).toContain('"status":"done"')
    expect(await run('erase-a-person', 'dryRun')).toContain('"events":0')
  })

  it('erases a list through the running service', async () => {
    await sendCallbacks(world, ...buildBroadcast('late-show', 'cleopatra'))
    await writeFile(join(world.directory, 'erased-accounts.txt'), 'cleopatra\n')
    await writeFile(join(world.directory, 'admin.key'), world.secret, { mode: 0o600 })

    expect(await run('erase-a-person', 'erase --file')).toContain('"status": "done"')
    await rm(join(world.directory, 'admin.key'))
    expect((await world.api('get', '/v1/rooms/late-show')).body.owner).toMatch(/^erased:/)
  })

  it('verifies evidence with the fingerprint that the operator computes, and compares it at the next audit', async () => {
    await sendCallbacks(world, ...buildBroadcast('morning-show', 'ben'))

    await run('verify-an-export', '-o evidence.zip')
    const report = await run('verify-an-export', 'verify evidence.zip --all')
    const [fingerprint] = /^\w{64}/.exec(await run('verify-an-export', 'openssl'))!

    expect(report).toMatch(/^Verified.*complete ledger/m)
    expect(report.replaceAll(' ', '')).toContain(fingerprint)

    await rename(join(world.directory, 'evidence.zip'), join(world.directory, 'last-audit.zip'))
    await world.api('post', '/v1/erasures').send({ account: 'ben', reason: 'Request 17' }).expect(202)
    await run('verify-an-export', '-o evidence.zip')
    expect(await run('verify-an-export', '--earlier last-audit.zip')).toMatch(/^Verified[^]*erased:\d+ replaced ben/m)
  })

  it('imports lost callbacks with a private key file, and resolves their gap', async () => {
    const page = 'find-a-missing-callback'
    // The outage follows the erasures of the other tests.
    const callbacks = [buildCreateCallback('lost', 'carla', Date.now() + 1_000), buildDestroyCallback('lost', Date.now() + 2_000)]
    const lines = callbacks.map((callback) => JSON.stringify(callback))
    await writeFile(join(world.directory, 'callbacks.ndjson'), lines.join('\n'))

    await run(page, '/v1/coverage"')
    await run(page, 'room-ledger import')
    await run(page, '/resolutions')

    expect(await run(page, '/reconcile', { ROOM: 'lost' })).toContain('"to":"carla"')
    expect(JSON.parse(await run(page, 'briefRestarts')).items).toMatchObject([{ resolution: { reason: 'Imported the log of that day' } }])
    expect((await stat(join(world.directory, 'admin.key'))).mode & 0o777).toBe(0o600)
  })
})
