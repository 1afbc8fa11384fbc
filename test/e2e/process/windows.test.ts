import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createDirectoryForTest } from '../../../libs/store/test/sqlite/temporary-directory.js'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { buildCreateCallback, buildDestroyCallback } from '../../support/steps/on-air-steps.js'
import { runProgram, serve, waitForUrl } from '../../support/programs/program.js'
import { buildTestSettings, createApiCaller, writeKey } from '../../support/service/test-settings.js'

const account = 'chef_marco'
const time = Date.parse('2025-03-01T12:00Z')

/** Creates a ledger in which the account has hosted one broadcast. */
const createLedger = async () => {
  const [dataDir, workDir] = [createDirectoryForTest(), createDirectoryForTest()]
  const { secret } = await writeKey(dataDir)
  const env = {
    ...buildTestSettings(dataDir),
    EVENT_STORE_URL: `sqlite:${join(dataDir, 'room-ledger.db')}`,
    NODE_OPTIONS: `--import=${new URL('../../support/programs/windows-rules.mjs', import.meta.url).href}`,
    SECRET: secret,
  }
  const run = async (args, overrides = {}) => {
    const program = runProgram(args, { ...env, ...overrides }, workDir)
    return { code: (await program.ended).code, stdout: program.stdout(), stderr: program.stderr() }
  }
  const start = async () => {
    const service = serve(workDir, env)
    onTestFinished(async () => {
      service.kill('SIGKILL')
      await service.ended
    })
    return { service, url: await waitForUrl(service), call: createApiCaller(secret) }
  }
  const callbacks = [buildCreateCallback('kitchen', account, time), buildDestroyCallback('kitchen', time + 60_000)]
  writeFileSync(join(workDir, 'callbacks.ndjson'), callbacks.map((body) => JSON.stringify(body)).join('\n'))
  expect(await run(['import', 'callbacks.ndjson'])).toMatchObject({ code: 0 })
  expect(findFilesContaining(dataDir, account)).not.toEqual([])
  return { dataDir, workDir, run, start }
}

describe.runIf(process.platform === 'linux')("under Windows' rules for open files (needs Linux)", () => {
  it('erase removes the name from the disk', async () => {
    const { dataDir, run } = await createLedger()

    expect(await run(['erase', account, '--reason', 'Test'])).toMatchObject({ code: 0, stdout: expect.stringContaining('"done"') })

    expect(findFilesContaining(dataDir, account)).toEqual([])
  })

  it("the service finishes an erasure after another program's transaction, and keeps serving", async () => {
    const { dataDir, start } = await createLedger()
    const { service, url, call } = await start()
    const readStatus = async () => (await call(`${url}/v1/erasures`, 'GET')).body.items[0].status
    using otherProgram = new DatabaseSync(join(dataDir, 'room-ledger.db'), { readOnly: true, timeout: 60_000 })
    otherProgram.exec('BEGIN; SELECT count(*) FROM events')

    await call(`${url}/v1/erasures`, 'POST', { account, reason: 'Test' })
    await expect.poll(service.output).toContain('another program has a transaction open')
    expect(await readStatus()).toBe('running')
    otherProgram.exec('COMMIT')

    await expect.poll(readStatus).toBe('done')
    expect(findFilesContaining(dataDir, account)).toEqual([])
    expect((await call(`${url}/v1/rooms/kitchen/owners`, 'GET')).body.items[0].to).toMatch(/^erased:/)
  })

  it.each([account, '--file=accounts.txt'])('erase %s names the error and exits with 1 until it has finished', async (subject) => {
    const { dataDir, workDir, run } = await createLedger()
    writeFileSync(join(workDir, 'accounts.txt'), account)
    const args = ['erase', subject, '--reason', 'Test']

    for (const attempt of ['first', 'repeated']) {
      const failure = await run(args, { KEEPS_PLATFORM: 'true' })
      expect(failure, attempt).toMatchObject({ code: 1, stderr: expect.stringMatching(/did not finish.*EPERM/) })
      expect(failure.stdout + failure.stderr).not.toContain(account)
    }

    expect(await run([...args, '--dry-run'])).toMatchObject({ code: 0 })
    expect(await run(args)).toMatchObject({ code: 0 })
    expect(findFilesContaining(dataDir, account)).toEqual([])
  })

  it('export writes a whole file, and resumes one that ends within a line', async () => {
    const { workDir, run, start } = await createLedger()
    const { url } = await start()
    const exportTo = (out) => run(['export', '--url', url, '--key-env', 'SECRET', '--room', 'kitchen', '--out', out])

    expect(await exportTo('whole.ndjson')).toMatchObject({ code: 0 })
    const wholeExport = readFileSync(join(workDir, 'whole.ndjson'), 'utf8')
    const [header, firstRow, secondRow] = wholeExport.split('\n')
    writeFileSync(join(workDir, 'resumed.ndjson.part'), [header, firstRow, secondRow.slice(0, 20)].join('\n'))

    expect(await exportTo('resumed.ndjson')).toMatchObject({ code: 0 })
    expect(readFileSync(join(workDir, 'resumed.ndjson'), 'utf8')).toBe(wholeExport)
  })
})
