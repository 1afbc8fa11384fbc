import { createPublicKey } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { beforeEach, describe, expect, it } from 'vitest'
import { createMachine, findSimulationObstacle, type Machine } from '../harness/power-failure.js'
import { eventually } from '../../support/runner/eventually.js'
import { waitForUrl } from '../../support/programs/program.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { buildTestSettings, createApiCaller, writeKey } from '../../support/service/test-settings.js'
import { buildLoadCallback } from '../../support/vendors/vendor-load.js'

const obstacle = await findSimulationObstacle()

const titleSuffix = obstacle ? ` (${obstacle})` : ''

describe.skipIf(obstacle)(`a power failure${titleSuffix}`, () => {
  const env = {
    ...buildTestSettings('data'),
    EVENT_STORE_URL: 'sqlite:data/room-ledger.db',
    API_KEYS_FILE: 'keys.json',
    AUDIT_SIGNING_KEY_FILE: '',
  }
  const startedAt = 1_700_000_000_000
  let machine: Machine
  let secret: string
  const flushDisk = () => machine.runShell('sync --file-system .')
  beforeEach(async () => {
    machine = await createMachine()
    secret = (await writeKey(machine.pathTo())).secret
    flushDisk()
    return machine.close
  })

  const run = async (args: readonly string[], expectedCode = 0, settings: Record<string, string> = { ...env, KEY: secret }) => {
    const program = machine.run(args, settings)
    const { code } = await program.ended
    if (code !== expectedCode) {
      throw new Error(`${args.join(' ')} exited with ${code}: ${program.output()}`)
    }
  }
  const start = () => waitForUrl(machine.run(['serve'], env))
  /** The ledger belongs to a service user, so that root's commands have to keep its owner. */
  const createLedger = async () => {
    await start()
    await machine.cutPower()
    machine.runShell('chown -R 1234:1234 data && chmod 400 data/audit-key.pem')
    flushDisk()
  }
  const listFiles = (paths: string) =>
    machine.runShell(`find ${paths} -printf '%p %U:%G %m\\n' -type f -exec sha256sum {} + | sort`).split('\n')
  /** Compares the names, owners, modes, and contents. */
  const expectToSurvive = async (paths: string) => {
    const before = listFiles(paths)
    await machine.cutPower()
    expect(before).not.toEqual([''])
    expect(listFiles(paths)).toEqual(before)
  }

  it('loses a file that was not flushed, and keeps one that was', async () => {
    machine.runShell('echo text > flushed && sync flushed . && echo text > unflushed')
    await machine.cutPower()

    expect(readFileSync(machine.pathTo('flushed'), 'utf8')).toBe('text\n')
    expect(existsSync(machine.pathTo('unflushed'))).toBe(false)
  })

  it.each(['serve', 'serve --inbox-only'])('loses no callback that `%s` has acknowledged', async (command) => {
    const url = await waitForUrl(machine.run(command.split(' '), env))
    const acknowledgedRooms: string[] = []
    const maxRooms = 5_000
    let sentCount = 0
    const sendUntilFailure = async () => {
      while (sentCount < maxRooms) {
        const { roomId, body } = buildLoadCallback(maxRooms, sentCount++, startedAt)
        const query = buildSignedQuery({ CallbackCommand: body.CallbackCommand })
        const response = await fetch(`${url}/callbacks/live?${query}`, { method: 'POST', body: JSON.stringify(body) })
        if (response.ok) {
          acknowledgedRooms.push(roomId)
        }
        await response.text()
      }
    }
    const senders = Promise.allSettled(Array.from({ length: 8 }, sendUntilFailure))
    await expect.poll(() => acknowledgedRooms.length).toBeGreaterThan(200)
    await machine.cutPower()
    await senders

    const newUrl = await start()
    const get = (path: string) => createApiCaller(secret)(newUrl + path, 'GET')
    await eventually(
      () => get('/v1/callbacks'),
      ({ body }) => body.inbox?.waiting === 0,
    )
    for (const roomId of acknowledgedRooms) {
      expect(await get(`/v1/rooms/${roomId}`)).toMatchObject({ status: 200, body: { roomId } })
    }
  })

  it('lets the service start after any step of creating the store', async () => {
    for (let flush = 1, hasEvents = false; !hasEvents; flush += 1) {
      machine.runShell('rm -rf data')
      flushDisk()
      expect(await machine.run(['serve'], env, flush).ended).toMatchObject({ signal: 'SIGKILL' })
      // Another program's flush also commits the names of files whose content is still in memory.
      machine.runShell('echo text >> other && sync other')
      await machine.cutPower()
      hasEvents = Boolean(statSync(machine.pathTo('data/room-ledger.db-wal'), { throwIfNoEntry: false })?.size)

      await start()
      await machine.cutPower()
    }
  }, 900_000)

  it('keeps the new key of `rotate-key`, with its owner and mode', async () => {
    await createLedger()
    await run(['rotate-key', '--remove-old'])

    await expectToSurvive('data')
    expect(listFiles('data')).toContain('data/audit-key.pem 1234:1234 400')
    await start()
  })

  it('keeps the result of each `keys` command, and lets the next one run', async () => {
    for (const command of ['add partner --scopes admin', 'rotate partner', 'remove partner']) {
      await run(['keys', ...command.split(' ')])
      await expectToSurvive('.')
    }
  })

  it('leaves the restore guide a complete backup after any step of `backup --keep`', async () => {
    const selections = new Set(readFileSync('docs/how-to/restore-a-ledger.md', 'utf8').match(/^from=.*/gm))
    expect(selections.size).toBe(1)
    const selectBackup = `${[...selections][0]!.replace('/var/backups/room-ledger', 'backups')}; echo "$from"`
    const backup = ['backup', 'backups', '--keep', '1']
    await createLedger()
    await run(backup)

    for (let flush = 1; (await machine.run(backup, env, flush).ended).signal === 'SIGKILL'; flush += 1) {
      await machine.cutPower()
      await run(['restore', '--dry-run', machine.runShell(selectBackup)])
    }

    await run(backup)
    await expectToSurvive('backups/*Z')
  })

  it('keeps a backup, and a restore from it', async () => {
    await createLedger()
    await run(['backup', 'new/backup'])
    await expectToSurvive('new')
    machine.runShell('rm data/audit-key.pem')

    await run(['restore', 'new/backup', '--reason', 'A drill'])
    await expectToSurvive('data/room-ledger.db data/audit-key.pem data-before-restore-*/room-ledger.db')
    await start()
  })

  it('keeps a later legal hold after any step of `restore`, if it is run again', async () => {
    await createLedger()
    await run(['backup', 'backup'])
    await createApiCaller(secret)(`${await start()}/v1/legal-holds`, 'POST', { roomId: 'disputed', reason: 'Dispute' })
    await machine.cutPower()
    machine.runShell('cp -a data original')
    const restore = ['restore', 'backup']
    const hasHold = (): boolean => readFileSync(machine.pathTo('data/room-ledger.db')).includes('disputed')

    for (let flush = 1, isKilled = true; isKilled; flush += 1) {
      machine.runShell('rm -rf data data-before-restore-* && cp -a original data')
      flushDisk()
      isKilled = (await machine.run(restore, env, flush).ended).signal === 'SIGKILL'
      await machine.cutPower()
      await run(restore)

      expect(hasHold(), `flush ${flush}`).toBe(true)
    }
  }, 1_800_000)

  it('keeps the files of `init`', async () => {
    machine.runShell('rm keys.json')
    await run(['init', '--sandbox'], 0, {})
    await expectToSurvive('.')
  })

  it('keeps an export, and the CSV file of `verify`', async () => {
    await run(['export', '--url', await start(), '--key-env', 'KEY', '--out', 'export.ndjson'])
    await expectToSurvive('export.*')

    const publicKey = createPublicKey(readFileSync(machine.pathTo('data/audit-key.pem')))
    writeFileSync(machine.pathTo('key.pem'), publicKey.export({ type: 'spki', format: 'pem' }))
    await run(['verify', 'export.ndjson', '--key', 'key.pem', '--csv', 'owners.csv'])
    await expectToSurvive('owners.csv')
  })

  it('keeps the rejected lines of an import, and does not bring its progress file back', async () => {
    await createLedger()
    writeFileSync(machine.pathTo('callbacks'), `${JSON.stringify(buildLoadCallback(1, 0, startedAt).body)}\nnot a callback\n`)
    flushDisk()
    await run(['import', 'callbacks'], 1)

    await expectToSurvive('callbacks*')
    expect(readdirSync(machine.pathTo())).toContain('callbacks.rejected')
  })

  it("keeps the demo's API key and the sandbox's rooms", async () => {
    const startDemo = async () => (await machine.run(['serve'], { PORT: '0' }).waitForOutput(/API key +(.*)\n/))[1]
    const key = await startDemo()
    await expect.poll(() => existsSync(machine.pathTo('data/sandbox.json'))).toBe(true)
    machine.runShell('sync data')
    await machine.cutPower()

    expect(readFileSync(machine.pathTo('data/sandbox.json'), 'utf8')).toContain('"rooms"')
    expect(await startDemo()).toBe(key)
  })
})
