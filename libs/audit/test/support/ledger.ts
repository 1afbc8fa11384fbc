import { createPublicKey, generateKeyPairSync, randomUUID } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import type { EventStore, EventToAppend } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { registerSigningKey, hashLeaf, isAuditedStream, toMerkleLeaf, createNoteVerifier, type AuditLog } from '../../src/index.js'
import type { AuditLogOptions } from '../../src/log/audit-log.js'
import { buildTree } from '../fixtures.js'
import { openAuditLog } from './open-audit-log.js'
import { collectMessages } from '../../../../test/support/service/test-logger.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

export const origin = 'ledger.test/1'

/** The streams that the audit logs in these tests cover. */
export const streams = ['room-', 'callbackQuarantine-', 'callbackKept-', 'auditAccess', 'erasures']

export const createTestDirectory = (): string => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-audit-log-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}

export const openTestStore = async (path = join(createTestDirectory(), 'store.db')): Promise<EventStore> => {
  const store = withRawView(await openSqliteEventStore(path))
  onTestFinished(() => store.close())
  return store
}

export const buildEvent = (n: number, id: string = randomUUID()): EventToAppend => ({
  id,
  type: 'RoomUpdated',
  data: { roomId: 'r', info: { roomName: `name ${n}` } },
  metadata: { schema: 1, recordedAt: new Date(1_770_000_000_000 + n).toISOString(), salt: Buffer.alloc(32, n).toString('base64') },
})

/** Appends one event to each of the given streams, in order, and returns the event IDs. */
export const appendToStreams = async (store: EventStore, ...streams: string[]): Promise<string[]> => {
  const ids: string[] = []
  for (const [n, stream] of streams.entries()) {
    const event = buildEvent(n)
    expect((await store.append(stream, [event], 'any')).ok).toBe(true)
    ids.push(event.id)
  }
  return ids
}

/** Computes the root from a plain read of the whole log, independently of the stored tree. */
export const computeExpectedRoot = async (store: EventStore): Promise<{ size: number; root: Buffer }> => {
  const events = (await Array.fromAsync(store.readAll())).filter(({ stream }) => isAuditedStream(streams, stream))
  return { size: events.length, root: buildTree(events.map((event) => Buffer.from(toMerkleLeaf(event).leaf))).tree.root() }
}

export const computeExpectedLeafHashes = async (store: EventStore): Promise<Buffer[]> =>
  (await Array.fromAsync(store.readAll()))
    .filter(({ stream }) => isAuditedStream(streams, stream))
    .map((event) => hashLeaf(toMerkleLeaf(event).leaf))

/** Starts an audit log for the store, and stops it when the test finishes. */
export const startAuditLog = async (
  store: EventStore,
  options: Partial<AuditLogOptions> = {},
): Promise<AuditLog & { readonly messages: readonly string[] }> => {
  const messages: string[] = []
  const file = options.file ?? join(createTestDirectory(), 'audit.db')
  const auditLog = await openAuditLog({ store, file, streams, logger: collectMessages(messages), ...options })
  onTestFinished(() => auditLog.stop())
  await auditLog.start()
  return { ...auditLog, messages }
}

export const expectCaughtUp = async (auditLog: AuditLog): Promise<void> => expect(await auditLog.catchUp(120_000)).toBe(true)

/** Generates a key and registers it as the ledger's first key. */
export const registerTestKey = async (store: EventStore) => {
  const { privateKey } = generateKeyPairSync('ed25519')
  const verifier = createNoteVerifier(origin, createPublicKey(privateKey))
  expect(await registerSigningKey({ store, verifier, statements: undefined, now: () => new Date().toISOString() })).toMatchObject({
    ok: true,
  })
  return { privateKey, verifier }
}
