import { randomUUID } from 'node:crypto'
import { describe, it } from 'vitest'
import { createMemoryStore } from '../../../store/test/memory-store.js'
import type { EmittedEvent, Projections } from '#store/projections'
import { decideObservation } from '#room'
import { readProjectedEntries } from '../../src/reading/projected-entries.js'
import { createRoomLedger } from '../../src/room-ledger.js'

/** One look finds the room, each of four more another owner: two facts a look. */
const whole = [0, 1, 2, 3, 4, 5, 6, 7, 8]

/** Of that room, whose projections give what `emitted` says of its entries. @returns revisions, or why there are none */
const readGiven = async (emitted: (entries: readonly EmittedEvent[]) => readonly EmittedEvent[]) => {
  const store = createMemoryStore()
  let time = Date.now() - 60_000
  const now = () => new Date((time += 1_000)).toISOString()
  const ledger = createRoomLedger(store, { sdkAppId: 1, now })
  for (const owner of ['anna', 'ben', 'carla', 'dora', 'eve']) {
    const look = { roomId: 'r', exists: true, owner, observedAt: now(), eventId: () => randomUUID() }
    await ledger.record('r', (state) => decideObservation(state, look))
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

describe.concurrent('what a projection emitted for a room', () => {
  it('given all entries, when they are read, then all are given', async ({ expect }) => {
    expect(await readGiven((all) => all)).toEqual(whole)
  })

  it.for<[string, (entries: readonly EmittedEvent[]) => readonly EmittedEvent[]]>([
    ['none, as after its output was deleted', () => []],
    ['the first ones, as during a rebuild', (all) => all.slice(0, 3)],
    ['the last ones, as of a stream that was truncated', (all) => all.slice(2)],
  ])('given %s, when they are read, then the read is refused and no shorter list given', async ([, emitted], { expect }) => {
    expect(await readGiven(emitted)).toBe('not-caught-up')
  })

  it('given a projection that is a moment behind, when its entries are read, then the read waits for it', async ({ expect }) => {
    let looks = 0
    expect(await readGiven((all) => (looks++ < 3 ? all.slice(0, -1) : all))).toEqual(whole)
  })
})
