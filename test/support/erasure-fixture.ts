// A store with helpers for testing erasure and retention while writes fail.
import { hash, randomBytes } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { toMerkleLeaf } from '#audit'
import { createRoomLedger, projectionStreamPrefixes } from '#ledger'
import { createNonRoomEvent, type EventStore, type JsonObject, type RecordedEvent, type RewriteSummary } from '#store'
import { openEventStoreDb } from '#store/eventstoredb'
import { openSqliteEventStore } from '#store/sqlite'
import { deriveId } from '../../libs/ledger/src/common/envelope.js'
import type { WriteFault } from './faulty-store.js'
import { engineUnderTest, openTestStore } from './test-store.js'
import { silentLogger } from './test-logger.js'
import { withRawView } from './raw-view.js'

export const now = (): string => new Date().toISOString()
const stamp = { sdkAppId: 1, now }
export const erasureRequester = { kind: 'apiKey', id: 'dpo' } as const
export const quickRetries = { initialMs: 5, maxMs: 20 }
export const pollOptions = { interval: 10 }

/** Opens a store. The fixture reads only events written after this call, because test runs on a real server share the store. */
export const openErasureFixture = async () => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-faults-'))
  const testStore = await openTestStore(directory)
  const connect = async (): Promise<EventStore> => withRawView((await openEventStoreDb({ connectionString: testStore.url })).store)
  const store = await (engineUnderTest === 'sqlite' ? openSqliteEventStore(join(directory, 'room-ledger.db')).then(withRawView) : connect())
  const after = await store.head()
  const shutdownController = new AbortController()
  const ledger = createRoomLedger(store, stamp)
  const uniqueSuffix = randomBytes(6).toString('hex')
  let second = 0
  let isClosed = false
  const close = async (): Promise<void> => {
    if (!isClosed) {
      isClosed = true
      shutdownController.abort()
      await store.close()
      await testStore.close()
      await rm(directory, { recursive: true, force: true })
    }
  }
  onTestFinished(close)

  /** @returns the event ID, which is derived from the content, like that of a callback */
  const recordFact = async (roomId: string, type: string, data: JsonObject): Promise<string> => {
    second += 1
    const id = deriveId(roomId, type, second)
    const metadata = { occurredAt: new Date(Date.UTC(2020, 0, 1, 0, 0, second)).toISOString(), timeSource: 'eventTime', source: 'callback' }
    await ledger.record(roomId, () => [{ id, event: { type, data: { roomId, ...data } }, metadata } as never])
    return id
  }
  const recordLife = async (roomId: string, owner: string): Promise<string> => {
    const id = await recordFact(roomId, 'RoomCreated', { owner, info: {} })
    await recordFact(roomId, 'RoomDestroyed', { cause: 'DestroyByUser', lastInfo: { owner } })
    return id
  }
  const append = (stream: string, type: string, data: JsonObject) => store.append(stream, [createNonRoomEvent(type, data, now())], 'any')
  const events = async (): Promise<RecordedEvent[]> => {
    await store.syncRewrites?.()
    const allEvents = await Array.fromAsync(store.readAll({ after }))
    // A server keeps its projection output until it is migrated. The service does not read that output for rewritten rooms.
    return allEvents.filter(({ stream }) => !projectionStreamPrefixes.some((prefix) => stream.startsWith(prefix)))
  }

  /** Returns the store as another instance sees it. A SQLite file has only one writer, so it shares the connection. */
  const openSecondConnection = async (): Promise<EventStore> => {
    if (engineUnderTest === 'sqlite') {
      return store
    }
    const otherStore = await connect()
    onTestFinished(() => otherStore.close())
    return otherStore
  }

  /** Records the calls to the fake derived file below, which replaces the real derived files and caches. */
  const derivedFileCalls = { streams: new Set<string>(), isRebuilt: false, isCompacted: false }
  const derivedFile = {
    rewrite: async ({ streams }: RewriteSummary) => streams.forEach((stream) => derivedFileCalls.streams.add(stream)),
    rebuild: async () => void (derivedFileCalls.isRebuilt = true),
    compact: async () => void (derivedFileCalls.isCompacted = true),
  }
  const dependencies = {
    stamp,
    derivedFiles: [derivedFile],
    shutdownSignal: shutdownController.signal,
    logger: silentLogger,
  }
  return {
    directory,
    store,
    uniqueSuffix,
    account: `xyzzy${uniqueSuffix}`,
    dependencies,
    derivedFileCalls,
    recordFact,
    recordLife,
    append,
    events,
    openSecondConnection,
    close,
  }
}
export type ErasureFixture = Awaited<ReturnType<typeof openErasureFixture>>

export const serializeEvents = (events: readonly RecordedEvent[]): string =>
  JSON.stringify(events.map(({ stream, id, data, metadata }) => [stream, id, data, metadata]))

/** Checks that the `SubjectErased` events cover each erased event exactly once. */
export const expectErasuresRecorded = (events: readonly RecordedEvent[], count: number): void => {
  const erasedHashes = events
    .filter(({ metadata }) => 'erasure' in metadata)
    .map((event) => hash('sha256', toMerkleLeaf(event).content, 'base64'))
  const recordedHashes = events.flatMap(({ metadata }) => (metadata['remains'] as string[] | undefined) ?? [])
  expect(erasedHashes).toHaveLength(count)
  expect(recordedHashes.toSorted()).toEqual(erasedHashes.toSorted())
}

/** Runs the scenario once for each write, with a fault at that write. @returns the number of writes */
export const forEachWrite = async (
  when: WriteFault['when'],
  scenario: (fixture: ErasureFixture, fault: WriteFault) => Promise<boolean>,
) => {
  for (let write = 1; ; write += 1) {
    const fixture = await openErasureFixture()
    const hasFailed = await scenario(fixture, { write, when }).catch((cause: unknown) => {
      throw new Error(`The run with a fault ${when} write ${write} failed`, { cause })
    })
    await fixture.close()
    if (!hasFailed) {
      return write - 1
    }
  }
}
