import { expect, it } from 'vitest'
import { toMerkleLeaf } from '#audit'
import { expectErasuresRecorded, openErasureFixture, serializeEvents } from '../../../../test/support/fixtures/erasure-fixture.js'
import { createInstance } from '../../../../test/support/fixtures/rewrite-fixture.js'
import { listUnfinishedRewrites } from '../../src/index.js'
// Each log has two rooms of one account. Release 0.3.0 wrote it, and was stopped after the job's first rewrite.
import logs from './unfinished-jobs-0.3.0.json' with { type: 'json' }

it.each(['erasure', 'retention'] as const)('finishes the %s job that release 0.3.0 began, and keeps its leaves', async (kind) => {
  const fixture = await openErasureFixture()
  const { store } = fixture
  for (const { stream, ...event } of logs[kind]) {
    await store.append(stream, [event as never], 'any')
  }
  const readRoomLeaves = async () => (await fixture.events()).slice(1, 5).map((event) => toMerkleLeaf(event).leaf)
  const leaves = await readRoomLeaves()
  expect(await listUnfinishedRewrites(store)).toMatchObject([{ kind }])

  await createInstance(fixture, store).runner.resume()
  expect(await listUnfinishedRewrites(store)).toEqual([])
  expect(await readRoomLeaves()).toEqual(leaves)
  expect(serializeEvents(await fixture.events())).not.toContain('annabelle')
  expectErasuresRecorded(await fixture.events(), 4)
})
