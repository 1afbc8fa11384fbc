import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { eventually } from '../../../../test/support/runner/eventually.js'
import type { EventStore } from '#store'
import { formatCheckpoint, openCheckpointSink, signNote, type CheckpointSink } from '../../src/index.js'
import { registerTestKey, expectCaughtUp, createTestDirectory, origin, appendToStreams, computeExpectedRoot } from '../support/ledger.js'
import { createTestSigner, captureSigningError, readCheckpointSizes, type TestSigningKey } from '../support/checkpoint-signer.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

describe('a checkpoint signer with external checkpoint storage (a sink)', () => {
  const signCheckpoint = (key: TestSigningKey, size: number, root: Buffer, name = origin): string =>
    signNote(formatCheckpoint({ origin: name, size, root }), { name: origin, privateKey: key.privateKey })
  const setUp = async (events = 3) => {
    const store = createMemoryStore()
    const key = await registerTestKey(store)
    await appendToStreams(store, ...Array.from({ length: events }, () => 'room-a'))
    const directory = join(createTestDirectory(), 'sink')
    return { store, key, directory, sink: openCheckpointSink(directory) }
  }
  const listFiles = (directory: string): string[] => readdirSync(directory).toSorted()
  const readLatestCheckpoint = (directory: string): string => readFileSync(join(directory, 'latest.txt'), 'utf8')

  it('writes each checkpoint to a file named after its tree size, and updates latest.txt', async () => {
    const { store, key, directory, sink } = await setUp()
    const signer = await createTestSigner(store, key, { sink })
    await signer.checkpointNow()
    await appendToStreams(store, 'room-a')
    const { note } = await signer.checkpointNow()
    expect(listFiles(directory)).toEqual(['checkpoint-3.txt', 'checkpoint-4.txt', 'latest.txt'])
    expect([readLatestCheckpoint(directory), signer.status().sinkFailure]).toEqual([note, undefined])
  })

  it("refuses to sign while the sink's checkpoint covers more events than the log contains", async () => {
    const { store, key, directory, sink } = await setUp()
    const completeStore = createMemoryStore()
    const events = await Array.fromAsync(store.readAll({ prefixes: ['room-'] }))
    for (const { id, type, data, metadata } of events) {
      await completeStore.append('room-a', [{ id, type, data, metadata }], 'any')
    }
    await appendToStreams(completeStore, 'room-z')
    mkdirSync(directory)
    writeFileSync(join(directory, 'latest.txt'), signCheckpoint(key, 4, (await computeExpectedRoot(completeStore)).root))

    const signer = await createTestSigner(store, key, { sink })
    expect(await captureSigningError(signer)).toMatchObject({
      kind: 'inconsistent',
      message: expect.stringMatching(/4 events, but the log has only 3.*restored backup/),
    })
    expect(await readCheckpointSizes(store)).toEqual([])
    expect(signer.status().refused).toMatchObject({ kind: 'inconsistent' })
    const [, , , missingEvent] = await Array.fromAsync(completeStore.readAll())
    const { id, type, data, metadata } = missingEvent!
    await store.append('room-z', [{ id, type, data, metadata }], 'any')
    expect(await signer.checkpointNow()).toMatchObject({ size: 4 })
    expect([signer.status().refused, signer.messages.at(-1)]).toEqual([undefined, 'Checkpoint signing has resumed'])
  })

  it("refuses to sign, even at shutdown, if the sink's checkpoint has a conflicting root hash", async () => {
    const { store, key, directory, sink } = await setUp()
    mkdirSync(directory)
    writeFileSync(join(directory, 'latest.txt'), signCheckpoint(key, 2, Buffer.alloc(32, 7)))
    const signer = await createTestSigner(store, key, { sink })
    signer.start()
    await eventually(
      () => signer.status().refused,
      (refusal) => refusal?.kind === 'inconsistent',
    )
    await signer.stop()
    expect([await readCheckpointSizes(store), listFiles(directory)]).toEqual([[], ['latest.txt']])
  })

  it.each<[string, (key: TestSigningKey, otherKey: TestSigningKey) => string]>([
    ['arbitrary text', () => 'hello'],
    ['an empty file', () => ''],
    ['a checkpoint signed by another key', (_, otherKey) => signCheckpoint(otherKey, 1, Buffer.alloc(32))],
    ['a checkpoint from another log', (key) => signCheckpoint(key, 1, Buffer.alloc(32), 'another.log')],
    ['an altered checkpoint', (key) => signCheckpoint(key, 1, Buffer.alloc(32)).replace('\n1\n', '\n2\n')],
  ])('refuses to sign if the sink contains %s', async (_, buildContent) => {
    const { store, key, directory, sink } = await setUp()
    mkdirSync(directory)
    writeFileSync(join(directory, 'latest.txt'), buildContent(key, await registerTestKey(createMemoryStore())))
    expect(await captureSigningError(await createTestSigner(store, key, { sink }))).toMatchObject({ kind: 'inconsistent' })
    expect(await readCheckpointSizes(store)).toEqual([])
  })

  it('refuses to sign while a previously used sink directory is missing', async () => {
    const { store, key, directory, sink } = await setUp()
    await (await createTestSigner(store, key, { sink })).checkpointNow()
    rmSync(directory, { recursive: true })
    await appendToStreams(store, 'room-a')
    const signer = await createTestSigner(store, key, { sink })
    expect(await captureSigningError(signer)).toMatchObject({ kind: 'sink-away', message: expect.stringContaining(directory) })
    mkdirSync(directory)
    await signer.checkpointNow()
    expect(listFiles(directory)).toEqual(['checkpoint-4.txt', 'latest.txt'])
  })

  it('requires the sink to be available only for the first checkpoint, and uploads missed checkpoints after an outage', async () => {
    const { store, key } = await setUp()
    let isUnavailable = true
    const storedNotes = new Map<number | 'latest', string>()
    const rejectIfUnavailable = () => (isUnavailable ? Promise.reject(new Error('away')) : Promise.resolve())
    const sink: CheckpointSink = {
      name: 'held',
      latest: async () => (await rejectIfUnavailable(), storedNotes.get('latest')),
      put: async (size, note) => void (await rejectIfUnavailable(), storedNotes.set(size, note).set('latest', note)),
    }
    const signer = await createTestSigner(store, key, { sink })
    expect(await captureSigningError(signer)).toMatchObject({ kind: 'sink-away' })
    isUnavailable = false
    await signer.checkpointNow()
    isUnavailable = true
    for (let n = 0; n < 3; n += 1) {
      await appendToStreams(store, 'room-a')
      await signer.checkpointNow()
    }
    expect([signer.status().refused, signer.status().sinkFailure]).toEqual([undefined, 'away'])
    isUnavailable = false
    await signer.checkpointNow()
    expect([[...storedNotes.keys()], signer.status().sinkFailure]).toEqual([[3, 'latest', 4, 5, 6], undefined])
  })

  it('keeps signing if the sink rejects writes, and logs the failure once', async () => {
    const { store, key } = await setUp()
    const sink: CheckpointSink = { name: 'full', latest: async () => undefined, put: () => Promise.reject(new Error('disk full')) }
    const signer = await createTestSigner(store, key, { sink })
    await signer.checkpointNow()
    await signer.checkpointNow()
    expect([await readCheckpointSizes(store), signer.status().sinkFailure]).toEqual([[3], 'disk full'])
    expect(signer.messages).toEqual(['Could not read from or write to the checkpoint sink: disk full'])
  })

  it('logs only once when it repeatedly refuses to sign', async () => {
    const { store, key, directory, sink } = await setUp()
    mkdirSync(directory)
    writeFileSync(join(directory, 'latest.txt'), 'hello')
    const signer = await createTestSigner(store, key, { sink })
    for (let n = 0; n < 2; n += 1) {
      expect(await captureSigningError(signer)).toMatchObject({ kind: 'inconsistent' })
      expect(signer.messages.filter((message) => message.startsWith('Checkpoint signing is suspended: '))).toHaveLength(1)
    }
  })
})

describe('a Merkle tree that does not match an earlier checkpoint', () => {
  it('causes signing to be suspended if a rebuild shows that an event was altered', async () => {
    const store = createMemoryStore()
    const key = await registerTestKey(store)
    await appendToStreams(store, 'room-a', 'room-b', 'room-c')
    await (await createTestSigner(store, key)).checkpointNow()
    const alteredStore: EventStore = withRawView({
      ...store,
      follow: async function* (options) {
        for await (const batch of store.follow(options)) {
          yield {
            ...batch,
            events: batch.events.map((event) => (event.stream === 'room-b' ? { ...event, data: { roomId: 'altered' } } : event)),
          }
        }
      },
    })
    const signer = await createTestSigner(alteredStore, key)
    await expectCaughtUp(signer.auditLog)
    expect(await captureSigningError(signer)).toMatchObject({
      kind: 'inconsistent',
      message: expect.stringMatching(/the store has a checkpoint of 3 events with the root/),
    })
    expect(signer.messages.join('\n')).toContain('rebuilt')
  })

  it('is rebuilt without suspending signing if the tree is corrupt but the events are intact', async () => {
    const store = createMemoryStore()
    const key = await registerTestKey(store)
    await appendToStreams(store, 'room-a', 'room-b', 'room-c')
    await (await createTestSigner(store, key)).checkpointNow()
    let isFirstSubscription = true
    const alteredOnceStore: EventStore = withRawView({
      ...store,
      follow: async function* (options) {
        const shouldAlter = isFirstSubscription
        isFirstSubscription = false
        for await (const batch of store.follow(options)) {
          yield shouldAlter ? { ...batch, events: batch.events.map((event) => ({ ...event, data: { roomId: 'altered' } })) } : batch
        }
      },
    })
    const signer = await createTestSigner(alteredOnceStore, key)
    await appendToStreams(store, 'room-d')
    expect(await signer.checkpointNow()).toMatchObject(await computeExpectedRoot(store))
    expect(signer.status().refused).toBeUndefined()
  })
})
