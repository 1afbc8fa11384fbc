import { describe, it } from 'vitest'
import { ownerChanged } from '../../../room/test/fixtures.js'
import { readProjectedEntries, refuseIfProjectionIsBehind, type ProjectedEntry } from '../../src/reading/projected-entries.js'

const allRevisions = [0, 1, 2, 3, 4, 5, 6, 7, 8]
const facts = allRevisions.map((revision) => ownerChanged('anna', 'ben').at(revision, {}, { revision }))
const entries = facts.map(({ id, revision }) => ({ eventId: id, revision }))

type OutputFilter = (all: readonly ProjectedEntry[]) => readonly ProjectedEntry[]

/** Reads the room's entries from a projection whose output is filtered by `emitted`. Returns their revisions, or the error result. */
const readWithProjection = async (emitted: OutputFilter) => {
  const projections = { readEmittedFor: async () => emitted(entries).map((entry) => ({ ...entry })) }
  const found = await readProjectedEntries(projections, { emitted: 'ownerTrail', roomId: 'r' }, facts).catch(refuseIfProjectionIsBehind)
  return 'refused' in found ? found.refused : found.map(({ revision }) => revision)
}

describe.concurrent('readProjectedEntries', () => {
  it('returns all entries when the projection is up to date', async ({ expect }) => {
    expect(await readWithProjection((all) => all)).toEqual(allRevisions)
  })

  it.for<[string, OutputFilter]>([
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
