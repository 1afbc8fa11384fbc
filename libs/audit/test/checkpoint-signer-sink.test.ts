import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { eventually } from '../../../test/support/eventually.js'
import type { EventStore } from '#store'
import { formatCheckpoint, openCheckpointSink, signNote, type CheckpointSink } from '../src/index.js'
import { adoptTestKey, expectCaughtUp, createTestDirectory, origin, appendToStreams, computeExpectedRoot } from './support/ledger.js'
import { createTestSigner, captureRefusal, readCheckpointSizes, type TestSigningKey } from './support/checkpoint-signer.js'

describe('the sink', () => {
  const noteOf = (key: TestSigningKey, size: number, root: Buffer, name = origin): string =>
    signNote(formatCheckpoint({ origin: name, size, root }), { name: origin, privateKey: key.privateKey })
  const given = async (events = 3) => {
    const store = createMemoryStore()
    const key = await adoptTestKey(store)
    await appendToStreams(store, ...Array.from({ length: events }, () => 'room-a'))
    const folder = join(createTestDirectory(), 'sink')
    return { store, key, folder, sink: openCheckpointSink(folder) }
  }
  const filesIn = (folder: string): string[] => readdirSync(folder).toSorted()
  const latestIn = (folder: string): string => readFileSync(join(folder, 'latest.txt'), 'utf8')

  it('given a directory, then each checkpoint is there under its size, and the last one as latest', async () => {
    const { store, key, folder, sink } = await given()
    const auditor = await createTestSigner(store, key, { sink })
    await auditor.checkpointNow()
    await appendToStreams(store, 'room-a')
    const { note } = await auditor.checkpointNow()
    expect(filesIn(folder)).toEqual(['checkpoint-3.txt', 'checkpoint-4.txt', 'latest.txt'])
    expect([latestIn(folder), auditor.status().sinkFailure]).toEqual([note, undefined])
  })

  it('given a checkpoint that is larger than the log, then nothing is signed until the log is complete again', async () => {
    const { store, key, folder, sink } = await given()
    const complete = createMemoryStore()
    const events = await Array.fromAsync(store.readAll({ prefixes: ['room-'] }))
    for (const { id, type, data, metadata } of events) {
      await complete.append('room-a', [{ id, type, data, metadata }], 'any')
    }
    await appendToStreams(complete, 'room-z')
    mkdirSync(folder)
    writeFileSync(join(folder, 'latest.txt'), noteOf(key, 4, (await computeExpectedRoot(complete)).root))

    const auditor = await createTestSigner(store, key, { sink })
    expect(await captureRefusal(auditor)).toMatchObject({
      kind: 'inconsistent',
      message: expect.stringMatching(/4 events, the log has 3.*restored backup/),
    })
    expect(await readCheckpointSizes(store)).toEqual([])
    expect(auditor.status().refused).toMatchObject({ kind: 'inconsistent' })
    const [, , , missing] = await Array.fromAsync(complete.readAll())
    const { id, type, data, metadata } = missing!
    await store.append('room-z', [{ id, type, data, metadata }], 'any')
    expect(await auditor.checkpointNow()).toMatchObject({ size: 4 })
    expect([auditor.status().refused, auditor.messages.at(-1)]).toEqual([undefined, 'Checkpoint signing has resumed'])
  })

  it('given another root for the same events, then nothing is signed, not even at the end', async () => {
    const { store, key, folder, sink } = await given()
    mkdirSync(folder)
    writeFileSync(join(folder, 'latest.txt'), noteOf(key, 2, Buffer.alloc(32, 7)))
    const auditor = await createTestSigner(store, key, { sink })
    auditor.start()
    await eventually(
      () => auditor.status().refused,
      (refused) => refused?.kind === 'inconsistent',
    )
    await auditor.stop()
    expect([await readCheckpointSizes(store), filesIn(folder)]).toEqual([[], ['latest.txt']])
  })

  it.each<[string, (key: TestSigningKey, foreign: TestSigningKey) => string]>([
    ['a text', () => 'hello'],
    ['nothing', () => ''],
    ['a checkpoint of another key', (_, foreign) => noteOf(foreign, 1, Buffer.alloc(32))],
    ['a checkpoint of another log', (key) => noteOf(key, 1, Buffer.alloc(32), 'another.log')],
    ['a checkpoint that was altered', (key) => noteOf(key, 1, Buffer.alloc(32)).replace('\n1\n', '\n2\n')],
  ])('given %s in it, then nothing is signed', async (_, textOf) => {
    const { store, key, folder, sink } = await given()
    mkdirSync(folder)
    writeFileSync(join(folder, 'latest.txt'), textOf(key, await adoptTestKey(createMemoryStore())))
    expect(await captureRefusal(await createTestSigner(store, key, { sink }))).toMatchObject({ kind: 'inconsistent' })
    expect(await readCheckpointSizes(store)).toEqual([])
  })

  it('given checkpoints in the store and no directory, then nothing is signed until the directory exists', async () => {
    const { store, key, folder, sink } = await given()
    await (await createTestSigner(store, key, { sink })).checkpointNow()
    rmSync(folder, { recursive: true })
    await appendToStreams(store, 'room-a')
    const auditor = await createTestSigner(store, key, { sink })
    expect(await captureRefusal(auditor)).toMatchObject({ kind: 'sink-away', message: expect.stringContaining(folder) })
    mkdirSync(folder)
    await auditor.checkpointNow()
    expect(filesIn(folder)).toEqual(['checkpoint-4.txt', 'latest.txt'])
  })

  it('given a sink that is unavailable, then signing waits for its first answer, continues from then on, and the sink receives what it missed', async () => {
    const { store, key } = await given()
    let away = true
    const held = new Map<number | 'latest', string>()
    const orAway = () => (away ? Promise.reject(new Error('away')) : Promise.resolve())
    const sink: CheckpointSink = {
      name: 'held',
      latest: async () => (await orAway(), held.get('latest')),
      put: async (size, note) => void (await orAway(), held.set(size, note).set('latest', note)),
    }
    const auditor = await createTestSigner(store, key, { sink })
    expect(await captureRefusal(auditor)).toMatchObject({ kind: 'sink-away' })
    away = false
    await auditor.checkpointNow()
    away = true
    for (let n = 0; n < 3; n += 1) {
      await appendToStreams(store, 'room-a')
      await auditor.checkpointNow()
    }
    expect([auditor.status().refused, auditor.status().sinkFailure]).toEqual([undefined, 'away'])
    away = false
    await auditor.checkpointNow()
    expect([[...held.keys()], auditor.status().sinkFailure]).toEqual([[3, 'latest', 4, 5, 6], undefined])
  })

  it('given a sink that can be read and takes nothing, then checkpoints are signed, and the failure is reported once', async () => {
    const { store, key } = await given()
    const sink: CheckpointSink = { name: 'full', latest: async () => undefined, put: () => Promise.reject(new Error('disk full')) }
    const auditor = await createTestSigner(store, key, { sink })
    await auditor.checkpointNow()
    await auditor.checkpointNow()
    expect([await readCheckpointSizes(store), auditor.status().sinkFailure]).toEqual([[3], 'disk full'])
    expect(auditor.messages).toEqual(['Could not use the checkpoint sink: disk full'])
  })

  it('given a reason to sign nothing, when it is met again, then it is reported once', async () => {
    const { store, key, folder, sink } = await given()
    mkdirSync(folder)
    writeFileSync(join(folder, 'latest.txt'), 'hello')
    const auditor = await createTestSigner(store, key, { sink })
    for (let n = 0; n < 2; n += 1) {
      expect(await captureRefusal(auditor)).toMatchObject({ kind: 'inconsistent' })
      expect(auditor.messages.filter((message) => message.startsWith('Checkpoint signing is suspended: '))).toHaveLength(1)
    }
  })
})

describe('a store that is not what was signed', () => {
  it('given an event that was altered since, when the tree is rebuilt, then nothing is signed', async () => {
    const store = createMemoryStore()
    const key = await adoptTestKey(store)
    await appendToStreams(store, 'room-a', 'room-b', 'room-c')
    await (await createTestSigner(store, key)).checkpointNow()
    const altered: EventStore = {
      ...store,
      follow: async function* (options) {
        for await (const batch of store.follow(options)) {
          yield { ...batch, events: batch.events.map((one) => (one.stream === 'room-b' ? { ...one, data: { roomId: 'altered' } } : one)) }
        }
      },
    }
    const auditor = await createTestSigner(altered, key)
    await expectCaughtUp(auditor.auditLog)
    expect(await captureRefusal(auditor)).toMatchObject({
      kind: 'inconsistent',
      message: expect.stringMatching(/the store has a checkpoint of 3 events with the root/),
    })
    expect(auditor.messages.join('\n')).toContain('rebuilt')
  })

  it('given that only the file of the tree is wrong, then it is rebuilt and signing continues', async () => {
    const store = createMemoryStore()
    const key = await adoptTestKey(store)
    await appendToStreams(store, 'room-a', 'room-b', 'room-c')
    await (await createTestSigner(store, key)).checkpointNow()
    let first = true
    const once: EventStore = {
      ...store,
      follow: async function* (options) {
        const alters = first
        first = false
        for await (const batch of store.follow(options)) {
          yield alters ? { ...batch, events: batch.events.map((one) => ({ ...one, data: { roomId: 'altered' } })) } : batch
        }
      },
    }
    const auditor = await createTestSigner(once, key)
    await appendToStreams(store, 'room-d')
    expect(await auditor.checkpointNow()).toMatchObject(await computeExpectedRoot(store))
    expect(auditor.status().refused).toBeUndefined()
  })
})
