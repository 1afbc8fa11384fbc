import { createPublicKey, generateKeyPairSync, randomUUID } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import type { EventStore, EventToAppend } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { adoptKey, hashLeaf, isStreamCovered, toMerkleLeaf, createNoteVerifier, type AuditLog } from '../../src/index.js'
import type { AuditLogOptions } from '../../src/log/audit-log.js'
import { buildTree } from '../fixtures.js'
import { openAuditLog } from './open-audit-log.js'
import { collectMessages } from '../../../../test/support/test-logger.js'

export const origin = 'ledger.test/1'

/** What the trees of these tests cover. */
export const streams = ['room-', 'callbackQuarantine-', 'callbackKept-', 'auditAccess', 'erasures']

export const createTestDirectory = (): string => {
  const folder = mkdtempSync(join(tmpdir(), 'room-ledger-audit-log-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

export const openTestStore = async (path = join(createTestDirectory(), 'store.db')): Promise<EventStore> => {
  const store = await openSqliteEventStore(path)
  onTestFinished(() => store.close())
  return store
}

export const buildEvent = (n: number, id: string = randomUUID()): EventToAppend => ({
  id,
  type: 'RoomUpdated',
  data: { roomId: 'r', info: { roomName: `name ${n}` } },
  metadata: { schema: 1, recordedAt: new Date(1_770_000_000_000 + n).toISOString(), salt: Buffer.alloc(32, n).toString('base64') },
})

/** Appends as many events as there are streams named, one after another. */
export const appendToStreams = async (store: EventStore, ...streams: string[]): Promise<string[]> => {
  const ids: string[] = []
  for (const [n, stream] of streams.entries()) {
    const event = buildEvent(n)
    expect((await store.append(stream, [event], 'any')).ok).toBe(true)
    ids.push(event.id)
  }
  return ids
}

/** The root by hand: of what a plain reading of the whole log gives. */
export const computeExpectedRoot = async (store: EventStore): Promise<{ size: number; root: Buffer }> => {
  const events = (await Array.fromAsync(store.readAll())).filter(({ stream }) => isStreamCovered(streams, stream))
  return { size: events.length, root: buildTree(events.map((event) => Buffer.from(toMerkleLeaf(event).leaf))).tree.root() }
}

export const computeExpectedLeafHashes = async (store: EventStore): Promise<Buffer[]> =>
  (await Array.fromAsync(store.readAll()))
    .filter(({ stream }) => isStreamCovered(streams, stream))
    .map((event) => hashLeaf(toMerkleLeaf(event).leaf))

/** A tree that follows the store; it stops when the test is over. */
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

export const expectCaughtUp = async (auditLog: AuditLog): Promise<void> => expect(await auditLog.catchUp(10_000)).toBe(true)

/** A key that the ledger has adopted as its first. */
export const adoptTestKey = async (store: EventStore) => {
  const { privateKey } = generateKeyPairSync('ed25519')
  const verifier = createNoteVerifier(origin, createPublicKey(privateKey))
  expect(await adoptKey({ store, verifier, statements: undefined, now: () => new Date().toISOString() })).toMatchObject({ ok: true })
  return { privateKey, verifier }
}
