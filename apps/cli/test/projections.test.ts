import { randomUUID } from 'node:crypto'
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { EventStore, JsonObject } from '#store'
import { openEventStoreDb } from '#store/eventstoredb'
import { openSqliteEventStore } from '#store/sqlite'
import { validateProjection, projectionDefinitions, type ProjectionDefinition } from '#store/projections'
import { startDouble, type Double } from '../../../test/double/index.js'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { closedAddress } from '../../../test/support/faults/unreachable.js'

let directory: string
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'room-ledger-projections-'))))
afterEach(() => rmSync(directory, { recursive: true, force: true }))

/** Runs `room-ledger projections` and checks that the output contains no stack trace. */
const run = async (env: Readonly<Record<string, string>>, ...args: string[]) => {
  const result = await callProgram(['projections', ...args], env, directory)
  expect(result.stdout + result.stderr).not.toMatch(/^\s+at /m)
  return result
}

const createEvent = (type: string, data: JsonObject) => ({
  id: randomUUID(),
  type,
  data,
  metadata: { occurredAt: '2026-01-01T00:00:00.000Z', recordedAt: '2026-01-01T00:00:00.000Z', source: 'callback' },
})
const writeRoomFacts = async (store: EventStore) => {
  const facts = [createEvent('RoomCreated', { owner: 'anna' }), createEvent('OwnerChanged', { to: 'ben' })]
  const result = await store.append('room-one', facts, 'noStream')
  expect(result.ok).toBe(true)
}
const projectionNames = ['room-history', 'owner-trail']

describe('room-ledger projections, when no store is available', () => {
  it('lists the projection names', async () => {
    expect(await run({}, 'list')).toEqual({ code: 0, stdout: 'room-history\nowner-trail\n', stderr: '' })
  })

  it('reports a missing file without creating it', async () => {
    const { code, stderr } = await run({}, 'status')
    expect([code, stderr]).toEqual([1, expect.stringContaining('data/room-ledger.db: there is no such file')])
    expect(existsSync(join(directory, 'data'))).toBe(false)
  })

  it('rejects an empty database file without initializing it', async () => {
    writeFileSync(join(directory, 'empty.db'), '')
    const { code, stderr } = await run({ EVENT_STORE_URL: 'sqlite:empty.db' }, 'status')
    expect([code, stderr]).toEqual([1, expect.stringContaining('empty.db: the file is empty')])
    expect(statSync(join(directory, 'empty.db')).size).toBe(0)
  })

  it('lists the available projections if the name is unknown', async () => {
    const { code, stderr } = await run({}, 'rebuild', 'nobody')
    expect([code, stderr]).toEqual([1, 'Unknown projection "nobody". Available projections: room-history, owner-trail\n'])
  })

  it.each([
    'postgres://admin:hidden@host/db',
    `esdb://admin:hidden@${closedAddress}?tls=maybe`,
    `esdb://admin:hidden@${closedAddress}?tls=false`,
  ])('reports an error that mentions EVENT_STORE_URL but not the password when the URL is %s', async (url) => {
    const { code, stdout, stderr } = await run({ EVENT_STORE_URL: url }, 'status')
    expect([code, stdout]).toEqual([1, ''])
    expect(stderr).toMatch(/EVENT_STORE_URL/)
    expect(stderr).not.toMatch(/hidden/)
  })
})

describe('room-ledger projections on SQLite', () => {
  const getEnv = () => ({ EVENT_STORE_URL: `sqlite:${join(directory, 'ledger.db')}`, DATA_DIR: directory })
  const openStore = () => openSqliteEventStore(join(directory, 'ledger.db'))
  const createLedger = async () => {
    const store = await openStore()
    await writeRoomFacts(store)
    await store.close()
  }

  it('prints a table in which every projection is running with no lag', async () => {
    await createLedger()
    const { code, stdout, stderr } = await run(getEnv(), 'status')
    expect([code, stderr]).toEqual([0, ''])
    expect(stdout).toMatch(/^name +status +version +epoch +position +head +lag +reason\n/)
    for (const name of projectionNames) {
      expect(stdout).toMatch(new RegExp(`^${name} +Running +3 +1 +(\\d+) +\\1 +0$`, 'm'))
    }
  })

  it('reads settings from .env and supports --json', async () => {
    await createLedger()
    writeFileSync(join(directory, '.env'), 'EVENT_STORE_URL=sqlite:ledger.db\nDATA_DIR=.\n')
    const { code, stdout } = await run({}, 'status', '--json')
    expect(code).toBe(0)
    expect(JSON.parse(stdout)).toMatchObject(
      projectionNames.map((name) => ({ name, status: 'Running', lag: 0, epoch: 1, stateReason: null })),
    )
  })

  it('reports the start and the end of a rebuild', async () => {
    await createLedger()
    const { code, stdout } = await run(getEnv(), 'rebuild', 'owner-trail')
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^Rebuilding owner-trail locally.*\nDone: owner-trail has caught up/)])
  })

  it('suggests GET /v1/projections if a running service has locked the database file', async () => {
    const service = await openStore()
    for (const args of [['status'], ['rebuild', 'owner-trail']]) {
      const { code, stdout, stderr } = await run(getEnv(), ...args)
      expect([code, stdout]).toEqual([1, ''])
      expect(stderr).toMatch(/ledger\.db is in use by another process[^]*GET \/v1\/projections/)
    }
    await service.close()
  })
})

describe('room-ledger projections on EventStoreDB', () => {
  let double: Double
  const getEnv = () => ({ EVENT_STORE_URL: double.url })
  beforeEach(async () => void (double = await startDouble()))
  afterEach(() => double.close())
  /** Deploys the projections and writes events, as a service would have done. */
  const createLedger = async (definitions: readonly ProjectionDefinition[] = projectionDefinitions) => {
    const { store, projections } = await openEventStoreDb({ connectionString: double.url })
    await projections(definitions, { check: validateProjection }).start()
    await writeRoomFacts(store)
    await store.close()
  }
  const readStatusJson = async () => JSON.parse((await run(getEnv(), 'status', '--json')).stdout)

  it('reports undeployed projections without deploying them', async () => {
    for (let attempt = 0; attempt < 2; attempt += 1) {
      const { code, stdout } = await run(getEnv(), 'status')
      expect([code, stdout]).toEqual([1, expect.stringMatching(/^owner-trail +Stopped .*the projection is not deployed$/m)])
    }
    const rebuildResult = await run(getEnv(), 'rebuild', 'owner-trail')
    expect([rebuildResult.code, rebuildResult.stderr]).toEqual([1, expect.stringMatching(/does not exist\. Restart the service/)])
  })

  it("reports projections as running, and increments a projection's epoch number when it is rebuilt", async () => {
    await createLedger()
    await expect.poll(readStatusJson).toMatchObject(projectionNames.map((name) => ({ name, status: 'Running', lag: 0, position: '1' })))
    expect((await run(getEnv(), 'status')).code).toBe(0)
    const { code, stdout } = await run(getEnv(), 'rebuild', 'owner-trail')
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^Rebuilding owner-trail on the server.*\nDone: /)])
    expect(await readStatusJson()).toMatchObject([{ epoch: 1 }, { epoch: 2 }])
  })

  it('exits with code 1 and prints the error of a faulted projection', async () => {
    // The ledger's projections skip malformed events, so only a defect in the source makes them throw.
    const source = "fromCategory('room').when({ OwnerChanged: (state, event) => event.data.missing.field })"
    await createLedger(
      projectionDefinitions.map((definition) => (definition.name === 'room-history' ? { ...definition, source } : definition)),
    )
    await expect.poll(async () => (await readStatusJson())[0].status).toBe('Faulted')
    const { code, stdout } = await run(getEnv(), 'status')
    expect([code, stdout]).toEqual([
      1,
      expect.stringMatching(/^room-history +Faulted .+Cannot read properties of undefined \(reading 'field'\)$/m),
    ])
  })

  it('reports missing permission to manage projections', async () => {
    double.faults.always({ on: 'projections', kind: 'denied' })
    const { code, stderr } = await run(getEnv(), 'status')
    expect([code, stderr]).toEqual([1, expect.stringMatching(/^EVENT_STORE_URL: .*\$admins/)])
  })
})
