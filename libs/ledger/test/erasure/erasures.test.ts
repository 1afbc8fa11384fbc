import { createHash } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { createClock, type EventStore, type JsonObject } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { toMerkleLeaf } from '#audit'
import { createErasuresAlone } from '../../../../test/support/fixtures/rewrite-fixture.js'
import { createRoomLedger } from '../../src/rooms/room-ledger.js'
import { silentLogger } from '../../../../test/support/service/test-logger.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

const { timestamp: now } = createClock()
const stamp = { sdkAppId: 1, now }
const by = { kind: 'apiKey', id: 'dpo' } as const

const openStore = async (): Promise<EventStore> => {
  const tempDir = mkdtempSync(join(tmpdir(), 'room-ledger-erasures-'))
  const store = withRawView(await openSqliteEventStore(join(tempDir, 'store.db')))
  onTestFinished(async () => {
    await store.close()
    rmSync(tempDir, { recursive: true })
  })
  return store
}

/** Records three rooms: two created by ann, one of which ben now owns, and one created by ben. */
const seedRooms = async (store: EventStore): Promise<void> => {
  const ledger = createRoomLedger(store, stamp)
  const at = (minute: number) => `2026-03-26T17:${String(minute).padStart(2, '0')}:00.000Z`
  for (const [n, [roomId, type, data]] of (
    [
      ['live_ann', 'RoomCreated', { owner: 'ann', info: {} }],
      ['shared', 'RoomCreated', { owner: 'ann', info: {} }],
      ['quiet', 'RoomCreated', { owner: 'ben', info: {} }],
      ['live_ann', 'RoomDestroyed', { cause: 'DestroyByUser', lastInfo: { owner: 'ann' } }],
      ['shared', 'OwnerChanged', { from: 'ann', to: 'ben' }],
    ] as const
  ).entries()) {
    const actor = { kind: 'account', id: 'ann' } as const
    const metadata = { occurredAt: at(n), timeSource: 'eventTime', source: 'callback', actor } as const
    await ledger.record(roomId, () => [{ id: crypto.randomUUID(), event: { type, data: { roomId, ...data } } as never, metadata }])
  }
}

const createErasureService = (store: EventStore, derivedFiles: Parameters<typeof createErasuresAlone>[0]['derivedFiles'] = []) =>
  createErasuresAlone({
    store,
    stamp,
    derivedFiles,
    loadCursorEncoder: async () => (event) => `${event.revision}`,
    logger: silentLogger,
  })

/** Wraps a store so that it fails after the given number of writes, as if the process had crashed. */
const crashAfter = (store: EventStore, allowedWrites: number): EventStore => {
  let writeCount = 0
  const crashIfDue = () => {
    writeCount += 1
    if (writeCount > allowedWrites) {
      throw new Error('ended')
    }
  }
  return {
    ...store,
    append: async (...args) => (crashIfDue(), store.append(...args)),
    rewrite: async (events) => (crashIfDue(), store.rewrite(events)),
  }
}

const readLeaves = async (store: EventStore) => (await Array.fromAsync(store.readAll())).map((event) => ({ event, ...toMerkleLeaf(event) }))

it('updates the read models without a rebuild if the erasure is not interrupted', async () => {
  const store = await openStore()
  await seedRooms(store)
  const derivedFile = { rewrite: vi.fn<() => Promise<void>>(), rebuild: vi.fn<() => Promise<void>>(), compact: async () => undefined }
  const erasures = createErasureService(store, [derivedFile])
  await erasures.erase({ account: 'ann', reason: 'asked for', by })
  await erasures.waitForCompaction()
  expect(derivedFile.rewrite).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ streams: expect.arrayContaining(['room-shared']) }))
  expect(derivedFile.rebuild).not.toHaveBeenCalled()
})

it('completes an interrupted erasure, regardless of which write was interrupted', async () => {
  for (let allowedWrites = 0, isComplete = false; !isComplete; allowedWrites += 1) {
    const store = await openStore()
    await seedRooms(store)
    const leaves = (await readLeaves(store)).map(({ leaf }) => leaf)
    const interruptedService = createErasureService(crashAfter(store, allowedWrites))
    isComplete = await interruptedService.erase({ account: 'ann', reason: 'Asked for', by }).then(
      () => true,
      (error: Error) => {
        expect(error.message).toBe('ended')
        return false
      },
    )
    await interruptedService.waitForCompaction().catch(() => undefined)
    const resumedService = createErasureService(store)
    await resumedService.resume()
    await resumedService.waitForCompaction()
    if (allowedWrites === 0) {
      continue
    }

    const after = await readLeaves(store)
    expect(JSON.stringify(after.map(({ content }) => content))).not.toMatch(/\bann\b|_ann/)
    expect(after.slice(0, leaves.length).map(({ leaf }) => leaf)).toEqual(leaves)
    const recordedHashes = after.flatMap(({ event }) => (event.metadata['remains'] as string[] | undefined) ?? [])
    const erasedLeaves = after.filter(({ erasure }) => erasure !== undefined)
    const hashes = erasedLeaves.map(({ content }) => createHash('sha256').update(content).digest('base64'))
    expect(hashes).toHaveLength(5)
    expect(hashes.filter((hash) => !recordedHashes.includes(hash))).toEqual([])
    expect(await resumedService.list()).toMatchObject([{ status: 'done', rooms: 3, events: 5 }])
    const owners = erasedLeaves.map(({ event }) => (event.data as JsonObject)['owner']).filter((owner) => owner !== undefined)
    expect(new Set(owners)).toEqual(new Set(['erased:1', 'ben']))
  }
})
