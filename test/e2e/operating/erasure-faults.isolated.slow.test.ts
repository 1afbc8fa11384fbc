import { hash, randomBytes, randomUUID } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { toMerkleLeaf } from '#audit'
import { createAccountErasureService, createRetentionService, createRoomLedger, projectionStreamPrefixes } from '#ledger'
import {
  createNonRoomEvent,
  StoreUnavailableError,
  type EventStore,
  type JsonObject,
  type RecordedEvent,
  type RewriteSummary,
} from '#store'
import { openEventStoreDb } from '#store/eventstoredb'
import { openSqliteEventStore } from '#store/sqlite'
import { deriveId } from '../../../libs/ledger/src/envelope.js'
import { withWriteFault, type WriteFault } from '../../support/faulty-store.js'
import { filesWith } from '../../support/files-with.js'
import { engineUnderTest, openTestStore } from '../../support/test-store.js'
import { silentLogger } from '../../support/test-logger.js'

const now = (): string => new Date().toISOString()
const stamp = { sdkAppId: 1, now }
const by = { kind: 'apiKey', id: 'dpo' } as const
const quickRetries = { initialMs: 5, maxMs: 20 }
const noRetries = { initialMs: 3_600_000 }
const soon = { interval: 10, timeout: 30_000 }

/** Opens a store. `events` returns only what is written from now on, because the runs on a real server share it. */
const openFixture = async () => {
  const folder = await mkdtemp(join(tmpdir(), 'room-ledger-faults-'))
  const testStore = await openTestStore(folder)
  const connect = async (): Promise<EventStore> => (await openEventStoreDb({ connectionString: testStore.url })).store
  const store = await (engineUnderTest === 'sqlite' ? openSqliteEventStore(join(folder, 'room-ledger.db')) : connect())
  const after = await store.head()
  const stopping = new AbortController()
  const ledger = createRoomLedger(store, stamp)
  const unique = randomBytes(6).toString('hex')
  let second = 0
  let isClosed = false
  const close = async (): Promise<void> => {
    if (!isClosed) {
      isClosed = true
      stopping.abort()
      await store.close()
      await testStore.close()
      await rm(folder, { recursive: true, force: true })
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
    const all = await Array.fromAsync(store.readAll({ after }))
    // A server keeps the output of its projections until it is migrated. The service does not read it for rewritten rooms.
    return all.filter(({ stream }) => !projectionStreamPrefixes.some((prefix) => stream.startsWith(prefix)))
  }

  /** Replaces the derived files and the caches, and records what it was told to erase. */
  const forgotten = { streams: new Set<string>(), isRebuilt: false, isCompacted: false }
  const derivedFile = {
    rewrite: async ({ streams }: RewriteSummary) => streams.forEach((stream) => forgotten.streams.add(stream)),
    rebuild: async () => void (forgotten.isRebuilt = true),
    compact: async () => void (forgotten.isCompacted = true),
  }
  const parts = { stamp, derivedFiles: [derivedFile], onRewritten: () => undefined, shutdownSignal: stopping.signal, logger: silentLogger }
  return { folder, store, unique, account: `xyzzy${unique}`, parts, forgotten, recordFact, recordLife, append, events, close }
}
type Fixture = Awaited<ReturnType<typeof openFixture>>

const textOf = (events: readonly RecordedEvent[]): string =>
  JSON.stringify(events.map(({ stream, id, data, metadata }) => [stream, id, data, metadata]))

/** Checks that the `SubjectErased` events cover each erased event exactly once. */
const expectRecorded = (events: readonly RecordedEvent[], count: number): void => {
  const erased = events
    .filter(({ metadata }) => 'erasure' in metadata)
    .map((event) => hash('sha256', toMerkleLeaf(event).content, 'base64'))
  const recorded = events.flatMap(({ metadata }) => (metadata['remains'] as string[] | undefined) ?? [])
  expect(erased).toHaveLength(count)
  expect(recorded.toSorted()).toEqual(erased.toSorted())
}

/** Runs the scenario once for each write, with a fault at that write. @returns the number of writes */
const forEachWrite = async (when: WriteFault['when'], scenario: (fixture: Fixture, fault: WriteFault) => Promise<boolean>) => {
  for (let write = 1; ; write += 1) {
    const fixture = await openFixture()
    const hasFailed = await scenario(fixture, { write, when }).catch((cause: unknown) => {
      throw new Error(`The run with a fault ${when} write ${write} failed`, { cause })
    })
    await fixture.close()
    if (!hasFailed) {
      return write - 1
    }
  }
}

describe('an erasure interrupted by a store failure', () => {
  /** Puts the account into a room ID, a shared room, a request with an Idempotency-Key, the access log, and the progress of a webhook. */
  const fill = async ({ account, unique, recordFact, recordLife, append }: Fixture) => {
    const createdId = await recordLife(`live_${account}`, account)
    const sharedId = `shared${unique}`
    await recordFact(sharedId, 'RoomCreated', { owner: account, info: {} })
    await recordFact(sharedId, 'OwnerChanged', { from: account, to: 'ben' })
    const operationId = randomUUID()
    const requestHash = hash('sha256', account)
    await append(`idempotency-${operationId}`, 'IdempotencyKeyClaimed', { operationId, sha256: requestHash })
    await recordFact(sharedId, 'RoomUpdateRequested', { operationId, parameters: {}, requestedBy: { ...by, onBehalfOf: account } })
    await append(`room-${sharedId}`, 'RequestRejected', { operationId, vendor: { errorCode: 100002 } })
    await append('auditAccess', 'AuditAccessed', { route: '/v1/accounts/{account}', path: `/v1/accounts/${account}` })
    await append(`webhook-${unique}`, 'Progress', { attempts: [{ eventId: createdId }] })
    return { sharedId, traces: [account, createdId, requestHash] }
  }
  const erasuresOn = (store: EventStore, { parts }: Fixture, more: Partial<Parameters<typeof createAccountErasureService>[0]> = {}) =>
    createAccountErasureService({
      ...parts,
      store,
      loadCursorEncoder: async () => (event) => `${event.revision}`,
      retryPolicy: quickRetries,
      ...more,
    })
  const requestOf = ({ account, unique }: Fixture) => ({ account, reason: `Request ${unique}`, by: { ...by, onBehalfOf: account } })
  const listOwn = async (erasures: ReturnType<typeof createAccountErasureService>, fixture: Fixture) =>
    (await erasures.list()).filter(({ reason }) => reason === requestOf(fixture).reason)
  const ignoreFault = (error: unknown): undefined => void expect(error).toBeInstanceOf(StoreUnavailableError)

  const expectErased = async (fixture: Fixture, traces: readonly string[], count: number): Promise<void> => {
    const events = await fixture.events()
    const text = textOf(events)
    expect(traces.filter((trace) => text.includes(trace))).toEqual([])
    expect(new Set(text.match(/erased:\d+/g)).size).toBe(1)
    expect(filesWith(fixture.folder, fixture.account)).toEqual([])
    expectRecorded(events, count)
  }

  describe.each(['before', 'after'] as const)('%s a write takes effect', (when) => {
    it.each(['waits', 'retries at once', 'retries later'] as const)(
      'replaces the account with a single pseudonym and leaves no trace of it when the administrator %s',
      async (operator) => {
        const writes = await forEachWrite(when, async (fixture, fault) => {
          const { traces, sharedId } = await fill(fixture)
          const { faultyStore, hasFailed } = withWriteFault(fixture.store, fault)
          let pauses = 0
          const undisturbed = async (task: () => Promise<void>): Promise<void> => {
            pauses += 1
            await task()
            pauses -= 1
          }
          const onErased = vi.fn<(account: string) => Promise<void>>()
          const erasures = erasuresOn(faultyStore, fixture, { withDeliveriesPaused: undisturbed, onErased })
          const expectDone = async (): Promise<void> => {
            await expect.poll(() => listOwn(erasures, fixture), soon).toMatchObject([{ status: 'done', rooms: 2, events: 6 }])
          }

          const response = await erasures.erase(requestOf(fixture)).catch(ignoreFault)
          if (!response && operator === 'retries later') {
            await expectDone()
          }
          const finalResponse = response ?? (operator === 'waits' ? { rooms: 2 } : await erasures.erase(requestOf(fixture)))
          expect(finalResponse).toMatchObject({ rooms: 2 })
          await expectDone()

          await expectErased(fixture, traces, 6)
          expect([...fixture.forgotten.streams]).toEqual(expect.arrayContaining([`room-live_${fixture.account}`, `room-${sharedId}`]))
          expect(fixture.forgotten).toMatchObject({ isRebuilt: false, isCompacted: true })
          expect(onErased).toHaveBeenCalledWith(fixture.account, 'replace')
          expect(pauses).toBe(0)
          return hasFailed()
        })
        expect(writes).toBeGreaterThanOrEqual(12)
      },
    )
  })

  it('keeps running with deliveries paused until the store recovers, and also erases data written in the meantime', async () => {
    const fixture = await openFixture()
    const { account, recordFact, append } = fixture
    const { traces, sharedId } = await fill(fixture)
    const { faultyStore, repair } = withWriteFault(fixture.store, { write: 3, when: 'before', isLasting: true })
    const resumed = vi.fn<() => void>()
    const erasures = erasuresOn(faultyStore, fixture, { withDeliveriesPaused: (task) => task().then(resumed) })
    await expect(erasures.erase(requestOf(fixture))).rejects.toThrow('injected fault')

    const [running] = await listOwn(erasures, fixture)
    expect(running).toMatchObject({ status: 'running', requestedBy: { onBehalfOf: expect.stringMatching(/^erased:\d+$/) } })
    await recordFact(sharedId, 'OwnerChanged', { from: account, to: 'carla' })
    await append('auditAccess', 'AuditAccessed', { route: '/v1/accounts/{account}', path: `/v1/accounts/${account}` })
    expect(resumed).not.toHaveBeenCalled()

    repair()
    await expect.poll(() => listOwn(erasures, fixture), soon).toEqual([{ ...running, status: 'done', rooms: 2, events: 8 }])
    await expectErased(fixture, traces, 8)
    expect(resumed).toHaveBeenCalledOnce()
  })

  it('treats a room that is created again during the interruption as new data', async () => {
    const fixture = await openFixture()
    const { account, store } = fixture
    await fill(fixture)
    // The first three writes begin the erasure, rewrite the access log, and rename the room.
    const { faultyStore, repair } = withWriteFault(store, { write: 4, when: 'before', isLasting: true })
    const erasures = erasuresOn(faultyStore, fixture)
    await erasures.erase(requestOf(fixture)).catch(ignoreFault)
    await fixture.recordLife(`live_${account}`, 'carla')
    repair()
    await expect.poll(() => listOwn(erasures, fixture), soon).toMatchObject([{ status: 'done' }])
    expect(await Array.fromAsync(store.readStream(`room-live_${account}`))).toMatchObject([{ data: { owner: 'carla' } }, {}])
  })

  it('resumes with the same pseudonym when a new process receives the same request', async () => {
    const fixture = await openFixture()
    await fill(fixture)
    const { faultyStore } = withWriteFault(fixture.store, { write: 3, when: 'before' })
    await erasuresOn(faultyStore, fixture, { retryPolicy: noRetries }).erase(requestOf(fixture)).catch(ignoreFault)
    const erasures = erasuresOn(fixture.store, fixture)
    expect(await erasures.erase(requestOf(fixture))).toMatchObject({ rooms: 2, events: 6 })
    await erasures.waitForCompaction()
    expect(await listOwn(erasures, fixture)).toMatchObject([{ status: 'done' }])
    await expectErased(fixture, [fixture.account], 6)
    expect(fixture.forgotten.isRebuilt).toBe(true)
  })

  it('is taken over by another instance if the instance that started it has stopped', async () => {
    const fixture = await openFixture()
    await fill(fixture)
    // Only a store with `syncRewrites` can have other instances.
    const sharedStore = { syncRewrites: async () => -1n, ...fixture.store }
    const survivor = erasuresOn(sharedStore, fixture, { takeoverCheckMs: 200 })
    await survivor.resume()
    const { faultyStore } = withWriteFault(fixture.store, { write: 3, when: 'before' })
    await erasuresOn(faultyStore, fixture, { retryPolicy: noRetries }).erase(requestOf(fixture)).catch(ignoreFault)
    await expect.poll(() => listOwn(survivor, fixture), soon).toMatchObject([{ status: 'done', rooms: 2, events: 6 }])
    await expectErased(fixture, [fixture.account], 6)
  })

  it('does not replace the pseudonym again when it resumes, even if the account is named "erased"', async () => {
    const fixture = await openFixture()
    await fixture.recordLife(`${fixture.unique}_erased`, 'erased')
    const { faultyStore } = withWriteFault(fixture.store, { write: 2, when: 'after' })
    const erasures = erasuresOn(faultyStore, fixture)
    await erasures.erase({ ...requestOf(fixture), account: 'erased', by }).catch(ignoreFault)
    await expect.poll(() => listOwn(erasures, fixture), soon).toMatchObject([{ status: 'done' }])
    const [created] = await fixture.events()
    expect(created!.stream).toMatch(/_erased:\d+$/)
  })
})

describe('the retention job', () => {
  /** @param roomIds the destroyed rooms that the index lists, oldest first */
  const startRetention = (store: EventStore, { parts }: Fixture, roomIds: readonly string[], scope?: 'all') => {
    const listRooms = ({ limit, cursor }: { readonly limit: number; readonly cursor?: string | undefined }) => {
      const from = Number(cursor ?? 0)
      const items = roomIds.slice(from, from + limit).map((roomId) => ({ roomId, updatedAt: '2020-01-01T00:00:00.000Z' }))
      return { items, nextCursor: from + limit < roomIds.length ? String(from + limit) : null }
    }
    const directory = { waitFor: async () => true, listRooms } as never
    const retention = createRetentionService({ ...parts, store, roomIndex: directory, days: 30, scope, retryPolicy: quickRetries })
    retention.start()
    onTestFinished(retention.stop)
    return retention
  }

  it.each(['before', 'after'] as const)(
    'purges every expired room, logs the purge, and compacts the store when a write fails %s it takes effect',
    async (when) => {
      const writes = await forEachWrite(when, async (fixture, fault) => {
        const { account, folder, forgotten } = fixture
        const roomIds = [`a_${account}`, `b_${account}`]
        for (const roomId of roomIds) {
          await fixture.recordLife(roomId, account)
        }
        const { faultyStore, hasFailed } = withWriteFault(fixture.store, fault)
        const retention = startRetention(faultyStore, fixture, roomIds)
        await expect.poll(() => [retention.status()?.rooms, forgotten.isCompacted, filesWith(folder, account)], soon).toEqual([2, true, []])
        await retention.stop()

        const events = await fixture.events()
        expect(textOf(events)).not.toContain(account)
        expectRecorded(events, 4)
        expect(forgotten.isRebuilt || forgotten.streams.size === 2).toBe(true)
        return hasFailed()
      })
      expect(writes).toBeGreaterThanOrEqual(3)
    },
  )

  /** Records an expired life and an active life in one room, and an expired callback. */
  const fillRoomInUse = async ({ store, account, unique, recordLife, recordFact }: Fixture): Promise<void> => {
    await recordLife(`host${unique}`, account)
    await recordFact(`host${unique}`, 'RoomCreated', { owner: 'ben', info: {} })
    await store.append(`callbackKept-${unique}`, [createNonRoomEvent('CallbackKept', { account }, '2020-01-01T00:00:00.000Z')], 'any')
  }

  it.each(['before', 'after'] as const)(
    'purges expired broadcasts and callbacks, and records the purge, when a write fails %s it takes effect',
    async (when) => {
      const writes = await forEachWrite(when, async (fixture, fault) => {
        await fillRoomInUse(fixture)
        const { faultyStore, hasFailed } = withWriteFault(fixture.store, fault)
        const retention = startRetention(faultyStore, fixture, [], 'all')
        await expect.poll(() => [fixture.forgotten.isCompacted, filesWith(fixture.folder, fixture.account)], soon).toEqual([true, []])
        await retention.stop()

        const events = await fixture.events()
        expect(textOf(events)).not.toContain(fixture.account)
        expectRecorded(events, 3)
        return hasFailed()
      })
      expect(writes).toBeGreaterThanOrEqual(8)
    },
  )

  it('records the purge of expired broadcasts at the next startup if a crash interrupted the batch', async () => {
    const fixture = await openFixture()
    const { store, parts } = fixture
    await fillRoomInUse(fixture)
    const { faultyStore, hasFailed } = withWriteFault(store, { write: 3, when: 'before', isLasting: true })
    const crashed = startRetention(faultyStore, fixture, [], 'all')
    await expect.poll(hasFailed, soon).toBe(true)
    await crashed.stop()

    await createRetentionService({ ...parts, store, roomIndex: {} as never, days: 0 }).resume()
    expectRecorded(await fixture.events(), 2)
    expect(fixture.forgotten.isRebuilt).toBe(true)
  })

  it.each([
    { release: 'this release', isMarked: true },
    { release: 'a release that did not mark batches as finished', isMarked: false },
  ])('does not search the log at every startup after $release has purged a room', async ({ isMarked }) => {
    const fixture = await openFixture()
    const { account, store, parts } = fixture
    await fixture.recordLife(account, account)
    const appendUnlessMarker: EventStore['append'] = (stream, events, expected) =>
      store.append(stream, stream === 'retentionBatches' ? [] : events, expected)
    const retention = startRetention(isMarked ? store : { ...store, append: appendUnlessMarker }, fixture, [account])
    await expect.poll(() => fixture.forgotten.isCompacted, soon).toBe(true)
    await retention.stop()
    const readAll = vi.fn<EventStore['readAll']>(store.readAll)
    const startUp = () => createRetentionService({ ...parts, store: { ...store, readAll }, roomIndex: {} as never, days: 0 }).resume()

    await startUp()
    expect(readAll).toHaveBeenCalledTimes(isMarked ? 0 : 1)
    readAll.mockClear()
    await startUp()
    expect(readAll).not.toHaveBeenCalled()
    expect(fixture.forgotten.isRebuilt).toBe(false)
  })

  it('purges the on-air events of expired rooms and broadcasts, and keeps those of the current broadcast', async () => {
    const fixture = await openFixture()
    const { store, account, unique, recordLife } = fixture
    const takeSeat = async (roomId: string, seatAccount: string, occurredAt: string): Promise<void> => {
      const event = createNonRoomEvent('SeatsChanged', { roomId, seats: [{ index: 0, account: seatAccount }] }, now())
      await store.append(`onAir-${roomId}`, [{ ...event, metadata: { ...event.metadata, occurredAt } }], 'any')
    }
    await fillRoomInUse(fixture)
    await recordLife(`gone_${account}`, account)
    await takeSeat(`gone_${account}`, account, '2020-01-01T00:00:04.500Z')
    await takeSeat(`host${unique}`, account, '2020-01-01T00:00:01.500Z')
    await takeSeat(`host${unique}`, 'ben', '2020-01-01T00:00:03.500Z')

    const retention = startRetention(store, fixture, [`gone_${account}`], 'all')
    await expect.poll(() => fixture.forgotten.isCompacted, soon).toBe(true)

    const events = await fixture.events()
    expect(textOf(events)).not.toContain(account)
    expectRecorded(events, 7)
    expect(events.filter(({ type }) => type === 'SeatsChanged')).toMatchObject([{ data: { seats: [{ account: 'ben' }] } }])
    expect(retention.status()?.rooms).toBe(1)
  })

  it('skips rooms that cannot be purged and continues, even if they fill a whole batch', async () => {
    const fixture = await openFixture()
    const { unique, recordLife, recordFact } = fixture
    const [stuck, first, second] = [`stuck${unique}`, `first${unique}`, `second${unique}`]
    for (const roomId of [stuck, first, second]) {
      await recordLife(roomId, 'ben')
    }
    await recordFact(stuck, 'RoomUpdateRequested', { operationId: randomUUID(), parameters: {}, requestedBy: by })
    const retention = startRetention(fixture.store, fixture, [first, ...Array.from({ length: 450 }, () => stuck), second])
    await expect.poll(() => retention.status()?.rooms, soon).toBe(2)
    expect(await Array.fromAsync(fixture.store.readStream(`room-${stuck}`))).toHaveLength(3)
  })

  it('finishes an interrupted batch at the next startup, even if an account erasure started in the meantime', async () => {
    const fixture = await openFixture()
    const { account, store, parts } = fixture
    await fixture.recordLife(account, account)
    const { faultyStore, hasFailed } = withWriteFault(store, { write: 3, when: 'before', isLasting: true })
    const crashed = startRetention(faultyStore, fixture, [account])
    await expect.poll(hasFailed, soon).toBe(true)
    await crashed.stop()
    await fixture.append('erasing', 'ErasureBegun', { erasureId: randomUUID() })

    await createRetentionService({ ...parts, store, roomIndex: {} as never, days: 0 }).resume()
    expectRecorded(await fixture.events(), 2)
  })
})
