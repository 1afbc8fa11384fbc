import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { eventually } from '../../../../test/support/runner/eventually.js'
import { createClock, type EventStore } from '#store'
import { openEsdbStoreWithoutProjections } from '#store/eventstoredb'
import { startDouble } from '../../../../test/double/index.js'
import { registerSigningKey, verifyCheckpoint, openCheckpointStream, signRotationStatement } from '../../src/index.js'
import { appendRestore, readRestores } from '../../src/restores/restore-stream.js'
import { noMissingEvents } from '../../src/restores/scan-log.js'
import { registerTestKey, origin, appendToStreams, computeExpectedRoot } from '../support/ledger.js'
import { createTestSigner, captureSigningError, readSignedCheckpoints, readCheckpointSizes } from '../support/checkpoint-signer.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

describe('the checkpoint signer', () => {
  it('signs a checkpoint of the whole log on request, and reuses it until the log grows', async () => {
    const store = createMemoryStore()
    const key = await registerTestKey(store)
    const signer = await createTestSigner(store, key)
    await appendToStreams(store, 'room-a', 'others', 'room-b', 'auditAccess')
    const { size, root } = await computeExpectedRoot(store)
    const checkpoint = await signer.checkpointNow()
    expect(checkpoint).toMatchObject({ size: 3, root })
    expect(verifyCheckpoint(checkpoint.note, [key.verifier])).toMatchObject({ ok: true, checkpoint: { origin, size, root } })
    expect((await signer.checkpointNow()).note).toBe(checkpoint.note)
    await appendToStreams(store, 'others')
    await signer.checkpointNow()
    expect(await readCheckpointSizes(store)).toEqual([3])
    await appendToStreams(store, 'room-c')
    await signer.checkpointNow()
    expect(await readCheckpointSizes(store)).toEqual([3, 4])
    expect(await openCheckpointStream(store).ofSize(4)).toMatchObject({ size: 4, revision: 1 })
    expect(await openCheckpointStream(store).ofSize(2)).toBeUndefined()
  })

  it('signs a checkpoint of an empty log only on request', async () => {
    const store = createMemoryStore()
    const signer = await createTestSigner(store, await registerTestKey(store), { intervalMs: 50 })
    signer.start()
    await new Promise((resolve) => setTimeout(resolve, 200))
    expect(await readCheckpointSizes(store)).toEqual([])
    expect(await signer.checkpointNow()).toMatchObject({ size: 0 })
  })

  it('signs once per interval while the log grows, and once more at shutdown', async () => {
    const store = createMemoryStore()
    const key = await registerTestKey(store)
    const signer = await createTestSigner(store, key, { intervalMs: 100 })
    signer.start()
    for (let n = 1; n <= 3; n += 1) {
      await appendToStreams(store, 'room-a')
      await eventually(
        () => readCheckpointSizes(store),
        (sizes) => sizes.at(-1) === n,
      )
    }
    const times = (await readSignedCheckpoints(store)).map(({ createdAt }) => Date.parse(createdAt)).toReversed()
    for (const [n, time] of times.entries()) {
      expect(time - (times[n - 1] ?? -Infinity)).toBeGreaterThanOrEqual(100)
    }

    const slowSigner = await createTestSigner(store, key, { intervalMs: 3_600_000 })
    slowSigner.start()
    await signer.stop()
    await appendToStreams(store, 'room-a')
    await slowSigner.stop()
    expect(await readCheckpointSizes(store)).toEqual([1, 2, 3, 4])
  })

  const openEsdbTestStore = async (): Promise<EventStore> => {
    const double = await startDouble()
    const store = withRawView(await openEsdbStoreWithoutProjections({ connectionString: double.url }))
    onTestFinished(async () => {
      await store.close()
      await double.close()
    })
    return store
  }
  it('appends nothing to confirm the leader while the log matches its checkpoints', async () => {
    const store = await openEsdbTestStore()
    const signer = await createTestSigner(store, await registerTestKey(store))
    await appendToStreams(store, 'room-a')

    await signer.checkpointNow()
    await signer.checkpointNow()

    expect(await Array.fromAsync(store.readStream('writeCheck'))).toEqual([])
  })

  it.each<[string, () => Promise<EventStore>]>([
    ['in memory', async () => createMemoryStore()],
    ['on EventStoreDB', openEsdbTestStore],
  ])('does not sign duplicate or extra checkpoints when two instances share a store (%s)', async (_, openStore) => {
    const store = await openStore()
    const key = await registerTestKey(store)
    const [a, b] = [await createTestSigner(store, key, { intervalMs: 200 }), await createTestSigner(store, key, { intervalMs: 200 })]
    a.start()
    b.start()
    await eventually(async () => {
      await appendToStreams(store, 'room-a')
      return (await readSignedCheckpoints(store)).length >= 4
    })
    const times = (await readSignedCheckpoints(store)).map(({ createdAt }) => Date.parse(createdAt)).toReversed()
    expect(times.length).toBeGreaterThanOrEqual(4)
    for (const [n, time] of times.entries()) {
      expect(time - (times[n - 1] ?? -Infinity)).toBeGreaterThanOrEqual(200)
    }
    const sizes = await readCheckpointSizes(store)
    expect(sizes).toEqual([...new Set(sizes)].toSorted((x, y) => x - y))
  })

  it('returns the newer checkpoint when another instance signs concurrently', async () => {
    const store = createMemoryStore()
    const key = await registerTestKey(store)
    const otherSigner = await createTestSigner(store, key)
    let shouldInterrupt = true
    const interruptedStore: EventStore = {
      ...store,
      append: async (stream, ...rest) => {
        if (stream === 'auditCheckpoints' && shouldInterrupt) {
          shouldInterrupt = false
          await appendToStreams(store, 'room-b')
          await otherSigner.checkpointNow()
        }
        return store.append(stream, ...rest)
      },
    }
    await appendToStreams(store, 'room-a')
    const { note, size } = await (await createTestSigner(interruptedStore, key)).checkpointNow()
    expect([size, note, await readCheckpointSizes(store)]).toEqual([2, otherSigner.status().last?.note, [2]])
  })

  it('stores all checkpoints in order when two instances handle concurrent requests', async () => {
    const store = createMemoryStore()
    const key = await registerTestKey(store)
    const signers = [await createTestSigner(store, key), await createTestSigner(store, key)]
    const requests: Promise<{ note: string }>[] = []
    for (let n = 0; n < 30; n += 1) {
      await appendToStreams(store, 'room-a')
      requests.push(signers[n % 2]!.checkpointNow())
    }
    const notes = (await Promise.all(requests)).map(({ note }) => note)
    const storedCheckpoints = await readSignedCheckpoints(store)
    expect(notes.every((note) => storedCheckpoints.some((checkpoint) => checkpoint.note === note))).toBe(true)
    const sizes = await readCheckpointSizes(store)
    expect(sizes).toEqual([...new Set(sizes)].toSorted((x, y) => x - y))
    expect(sizes.at(-1)).toBe(30)
  })
})

describe('key rotation', () => {
  it('stops an instance that still has the old key from signing checkpoints', async () => {
    const store = createMemoryStore()
    const oldKey = await registerTestKey(store)
    const signer = await createTestSigner(store, oldKey)
    await appendToStreams(store, 'room-a')
    await signer.checkpointNow()
    const newKey = await registerTestKey(createMemoryStore())
    const at = new Date().toISOString()
    const statements = signRotationStatement(
      { origin, from: oldKey.verifier.vkey, to: newKey.verifier.vkey, at },
      { name: origin, privateKey: oldKey.privateKey },
    )
    expect(await registerSigningKey({ store, verifier: newKey.verifier, statements, now: () => at })).toMatchObject({ ok: true })
    await appendToStreams(store, 'room-a')
    expect(await captureSigningError(signer)).toMatchObject({ kind: 'key-replaced' })
    expect(await readCheckpointSizes(store)).toEqual([1])
    expect(await (await createTestSigner(store, newKey)).checkpointNow()).toMatchObject({ size: 2 })
  })
})

describe('signers whose store was rolled back', () => {
  /** Signs a checkpoint of one event, which the rollback keeps, and one of three events, which it loses. */
  const prepareRollback = async () => {
    const double = await startDouble()
    const store = withRawView(await openEsdbStoreWithoutProjections({ connectionString: double.url }))
    onTestFinished(() => store.close().then(() => double.close()))
    const key = await registerTestKey(store)
    const { timestamp: now } = createClock()
    const first = await createTestSigner(store, key, { now })
    await appendToStreams(store, 'room-a')
    await first.checkpointNow()
    const rollBack = double.backUp()
    await appendToStreams(store, 'room-b', 'room-b')
    await first.checkpointNow()
    return { store, key, now, first, rollBack, backUp: () => double.backUp() }
  }

  it('stop at once, even if the Merkle tree still has the lost events', async () => {
    const { store, first, rollBack } = await prepareRollback()
    await rollBack()

    expect(await captureSigningError(first)).toMatchObject({ kind: 'inconsistent' })
    expect(await readSignedCheckpoints(store)).toMatchObject([{ size: 3, reportedLostAt: expect.any(String) }, { size: 1 }])
  })

  it('keep the lost checkpoint if the Merkle tree is rebuilt during their check', async () => {
    const { store, first, rollBack } = await prepareRollback()
    await rollBack()
    // The signer makes this call after it has compared the tree with its checkpoints.
    vi.spyOn(store, 'lastScavenge').mockImplementationOnce(first.auditLog.rebuild)

    await captureSigningError(first)
    const storedSizes = await readCheckpointSizes(store)

    expect(await captureSigningError(first)).toMatchObject({ kind: 'inconsistent' })
    expect(storedSizes).toEqual([1, 3])
  })

  const [earlierTime, laterTime] = ['2026-03-01T00:00:00.000Z', '2026-03-02T00:00:00.000Z']
  /** Records a restore as the command does if it cannot read the replaced ledger: without knowing the lost checkpoint. */
  const recordRestore = async (store: EventStore, recordedAt: string): Promise<void> => {
    const head = await computeExpectedRoot(store)
    const previous = (await readRestores(store)).at(-1)
    await appendRestore(
      store,
      { head, intactSize: head.size, lostCheckpoints: [], missing: noMissingEvents, previous, lastNumberElsewhere: 0 },
      { reason: 'Server lost', requestedBy: { kind: 'apiKey', id: 'admin' }, metadata: { recordedAt } },
    )
  }

  it('sign the restored log if it already has a restore record, even if the Merkle tree still has the lost events', async () => {
    const { store, first, rollBack } = await prepareRollback()
    await rollBack()
    await recordRestore(store, laterTime)
    // Another job notices the restore before the signer does.
    await store.logReplacements.check()

    const { size, root } = await first.checkpointNow()

    expect({ size, root }).toEqual(await computeExpectedRoot(store))
  })

  it('stop at a restore record that repeats a number, until an administrator acknowledges the loss', async () => {
    const { store, first, rollBack } = await prepareRollback()
    await recordRestore(store, earlierTime)
    await appendToStreams(store, 'room-c')
    const lost = await first.checkpointNow()
    await rollBack()
    // This may be a second restore of the same backup, or a snapshot of an earlier restore whose clock was ahead.
    await recordRestore(store, laterTime)

    expect(await captureSigningError(first)).toMatchObject({ kind: 'inconsistent' })

    const restore = await first.acknowledgeRestore({ reason: 'Snapshot', requestedBy: { kind: 'apiKey', id: 'admin' }, metadata: {} })
    expect(restore).toMatchObject({ number: 2, checkpoint: { note: lost.note } })
    const { size, root } = await first.checkpointNow()
    expect({ size, root }).toEqual(await computeExpectedRoot(store))
  })

  it('stop if the rollback undoes a restore, even if the record before it has a later time', async () => {
    const { store, first, backUp } = await prepareRollback()
    await recordRestore(store, laterTime)
    await first.checkpointNow()
    const rollBack = backUp()
    await recordRestore(store, earlierTime)
    await appendToStreams(store, 'room-c')
    await first.checkpointNow()
    await rollBack()

    expect(await captureSigningError(first)).toMatchObject({ kind: 'inconsistent' })
  })

  it('stop if the rollback brings back only an earlier restore record', async () => {
    const { store, first, rollBack } = await prepareRollback()
    await recordRestore(store, laterTime)
    await first.checkpointNow()
    await rollBack()
    await recordRestore(store, earlierTime)

    expect(await captureSigningError(first)).toMatchObject({ kind: 'inconsistent' })
  })

  it('both stop, even if the one that never saw the lost checkpoint has signed a longer log', async () => {
    const { store, key, now, first, rollBack } = await prepareRollback()
    await rollBack()
    await first.auditLog.rebuild()
    const second = await createTestSigner(store, key, { now })
    for (const streams of [['room-c'], ['room-c', 'room-c']]) {
      await appendToStreams(store, ...streams)
      await second.checkpointNow()
    }

    expect(await captureSigningError(first)).toMatchObject({ kind: 'inconsistent' })
    expect(await captureSigningError(second)).toMatchObject({ kind: 'inconsistent' })

    const restore = await second.acknowledgeRestore({ reason: 'Snapshot', requestedBy: { kind: 'apiKey', id: 'admin' }, metadata: {} })
    expect(restore).toMatchObject({ checkpoint: { size: 3 }, intactSize: 1 })
    expect(await captureSigningError(first)).toBeUndefined()
    const provable = await Promise.all([1, 2, 3, 4].map(openCheckpointStream(store).ofSize))
    expect(provable.map((checkpoint) => checkpoint?.size)).toEqual([1, 2, undefined, 4])
  })
})
