import { createPublicKey, generateKeyPairSync } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { merkleTreeStreams } from '#ledger'
import { registerSigningKey, createCheckpointSigner, openCheckpointStream, createNoteVerifier, type AuditLog } from '#audit'
import type { EventStore } from '#store'
import { openEsdbStoreWithoutProjections } from '#store/eventstoredb'
import { openSqliteEventStore } from '#store/sqlite'
import { openAuditLog } from '../../../libs/audit/test/support/open-audit-log.js'
import { startDouble, type Double } from '../../../test/double/index.js'
import { migrateLog } from '../src/migrate/migrate-log.js'
import { createTestEvent, withoutProgress } from './migrate-fixture.js'
import { silentLogger } from '../../../test/support/service/test-logger.js'
import { withRawView } from '../../../test/support/fixtures/raw-view.js'

const origin = 'ledger.test/1'
const now = () => new Date().toISOString()
const { privateKey } = generateKeyPairSync('ed25519')
const verifier = createNoteVerifier(origin, createPublicKey(privateKey))

let directory: string
let double: Double
let server: EventStore
const openResources: { stop(): Promise<void> }[] = []
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-migrate-'))
  double = await startDouble()
  server = withRawView(await openEsdbStoreWithoutProjections({ connectionString: double.url }))
})
afterEach(async () => {
  for (const resource of openResources.splice(0)) {
    await resource.stop()
  }
  await server.close()
  await double.close()
  rmSync(directory, { recursive: true, force: true })
})

const openAudit = async (store: EventStore, name: string) => {
  const auditLog = await openAuditLog({ store, streams: merkleTreeStreams, file: join(directory, `audit-${name}.db`) })
  openResources.push(auditLog)
  await auditLog.start()
  expect(await auditLog.catchUp(10_000)).toBe(true)
  const auditor = createCheckpointSigner({
    auditLog,
    store,
    privateKey,
    verifier,
    intervalMs: 60_000,
    now,
    onLoss: async () => undefined,
    logger: silentLogger,
  })
  return { auditLog, auditor }
}
const listRoots = (auditLog: AuditLog): string[] =>
  Array.from({ length: auditLog.status().size + 1 }, (_, size) => auditLog.root(size).toString('hex'))

it('preserves every Merkle root and can still sign checkpoints after migrating to EventStoreDB and back', async () => {
  const source = withRawView(await openSqliteEventStore(join(directory, 'source.db')))
  const before = await openAudit(source, 'before')
  expect(await registerSigningKey({ store: source, verifier, statements: undefined, now })).toMatchObject({ ok: true })
  const streams = ['room-a', 'room-b', 'callbackKept-x', 'auditAccess', 'consumers-1', 'callbackQuarantine-y']
  const edgeCaseData = {
    text: 'lone \ud800, \u0000, "quotes", 名',
    big: 9_007_199_254_740_991,
    small: 1e-7,
    deep: [{ b: [], a: {} }],
    '': null,
  }
  for (let n = 0; n < 60; n += 1) {
    await source.append(streams[(n * 5) % streams.length]!, [createTestEvent(n, n % 7 === 0 ? { data: edgeCaseData } : {})], 'any')
    if (n % 20 === 10) {
      await before.auditor.checkpointNow()
    }
  }
  const lastCheckpoint = await before.auditor.checkpointNow()

  expect(await migrateLog(source, server, withoutProgress)).toMatchObject({ difference: undefined })
  const roundTripStore = withRawView(await openSqliteEventStore(join(directory, 'back.db')))
  expect(await migrateLog(server, roundTripStore, withoutProgress)).toMatchObject({ difference: undefined })
  const roots = listRoots(before.auditLog)
  for (const [name, store] of Object.entries({ server, back: roundTripStore })) {
    const after = await openAudit(store, name)
    expect(listRoots(after.auditLog)).toEqual(roots)
    expect((await after.auditor.checkpointNow()).note).toBe(lastCheckpoint.note)
    await store.append('room-a', [createTestEvent(100)], 'any')
    expect((await after.auditor.checkpointNow()).size).toBe(lastCheckpoint.size + 1)
    expect(await openCheckpointStream(store).page(10)).toHaveLength(5)
  }
  for (const resource of openResources.splice(0)) {
    await resource.stop()
  }
  await Promise.all([source.close(), roundTripStore.close()])
})
