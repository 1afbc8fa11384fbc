import { randomUUID } from 'node:crypto'
import { describe, it } from 'vitest'
import { createMemoryStore } from '../../../store/test/memory-store.js'
import type { EmittedEvent, Projections } from '#store/projections'
import { decideObservation } from '#room'
import { readProjectedEntries } from '../../src/reading/projected-entries.js'
import { createRoomLedger } from '../../src/room-ledger.js'

/** The first reconciliation check stores one event. Each of the next four finds a new owner and stores two events. */
const allRevisions = [0, 1, 2, 3, 4, 5, 6, 7, 8]

/** Reads the room's entries from a projection whose output is filtered by `emitted`. Returns their revisions, or the error result. */
const readWithProjection = async (emitted: (entries: readonly EmittedEvent[]) => readonly EmittedEvent[]) => {
  const store = createMemoryStore()
  let time = Date.now() - 60_000
  const now = () => new Date((time += 1_000)).toISOString()
  const ledger = createRoomLedger(store, { sdkAppId: 1, now })
  for (const owner of ['anna', 'ben', 'carla', 'dora', 'eve']) {
    const observation = { roomId: 'r', exists: true, owner, observedAt: now(), eventId: () => randomUUID() }
    await ledger.record('r', (state) => decideObservation(state, observation))
  }
  const entries = (await Array.fromAsync(store.readStream('room-r'))).map(({ id, revision }) => ({
    stream: 'ownerTrail-r',
    revision,
    id: `entry-${revision}`,
    type: 'OwnerTrailEntry',
    metadata: {},
    data: { eventId: id, revision },
  }))
  const projections: Pick<Projections, 'readEmitted' | 'readEmittedFor'> = {
    readEmittedFor: async () => [],
    readEmitted: async function* (_, { direction = 'forwards', limit = Infinity } = {}) {
      const now = emitted(entries)
      yield* (direction === 'forwards' ? now : now.toReversed()).slice(0, limit)
    },
  }
  const found = await readProjectedEntries(projections, { emitted: 'ownerTrail', roomId: 'r' }, await ledger.load('r'))
  return 'refused' in found ? found.refused : found.map(({ revision }) => revision)
}

describe.concurrent('readProjectedEntries', () => {
  it('returns all entries when the projection is up to date', async ({ expect }) => {
    expect(await readWithProjection((all) => all)).toEqual(allRevisions)
  })

  it.for<[string, (entries: readonly EmittedEvent[]) => readonly EmittedEvent[]]>([
    ['no entries, as after its output was deleted', () => []],
    ['only the first entries, as during a rebuild', (all) => all.slice(0, 3)],
    ['only the last entries, as in a truncated stream', (all) => all.slice(2)],
  ])('returns a not-caught-up error instead of a partial list when the projection has %s', async ([, emitted], { expect }) => {
    expect(await readWithProjection(emitted)).toBe('not-caught-up')
  })

  it('waits for a projection that is slightly behind', async ({ expect }) => {
    let reads = 0
    expect(await readWithProjection((all) => (reads++ < 3 ? all.slice(0, -1) : all))).toEqual(allRevisions)
  })
})
