import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { checkDefinition } from '../../../../test/double/projections/engine/check-definition.js'
import { type Projections } from '#store/projections'
import type { EventStore } from '#store'
import { startCluster, type Cluster } from '../../../../test/double/index.js'
import { appendOk, collect, numberedEvent, getEventNumbers, expectWithin } from '../store-fixture.js'
import { openEventStoreDb } from '../../src/eventstoredb/index.js'
import { createCountingProjection } from './projections/workbench.js'

const { definition } = createCountingProjection()

/** While there is no leader the client settles on a follower, where reads and appends go on: here it begins there. */
describe('a client that is connected to a follower', () => {
  let cluster: Cluster
  let store: EventStore
  let projections: Projections
  beforeEach(async () => {
    cluster = await startCluster(3)
    const opened = await openEventStoreDb({ connectionString: `${cluster.url}&nodePreference=follower` })
    store = opened.store
    projections = opened.projections([definition], { check: checkDefinition })
  })
  afterEach(async () => {
    await store.close()
    await cluster.close()
  })
  const appendsOpenAt = (index: number): number => cluster.members[index]!.calls.open('batchAppend')

  it('when it appends, then it moves to the leader, and to the next one when that dies', async () => {
    await appendOk(store, 'room-1', [numberedEvent(0)], 'noStream')
    expect(appendsOpenAt(0)).toBe(1)
    await cluster.stop(0)
    cluster.lead(2)
    await appendOk(store, 'room-1', [numberedEvent(1)], 0)
    expect(appendsOpenAt(2)).toBe(1)
    expect(getEventNumbers(await collect(store.readStream('room-1')))).toEqual([0, 1])
  })

  it('given the leader is cut off from the others, when it appends, then it leaves that one for the next leader', async () => {
    await appendOk(store, 'room-1', [numberedEvent(0)], 'noStream')
    cluster.isolate(0)
    cluster.lead(1)
    await expectWithin('the append', appendOk(store, 'room-1', [numberedEvent(1)], 0))
    expect(appendsOpenAt(1)).toBe(1)
  })

  it('when it asks about projections, which a follower never answers, then the leader does', async () => {
    await expectWithin('the start', projections.start())
    expect(await expectWithin('the status', projections.status())).toMatchObject([{ status: 'Running' }])
  })

  it('given the leader dies, when it asks about projections, then the next leader answers', async () => {
    await projections.start()
    await cluster.stop(0)
    cluster.lead(1)
    expect(await expectWithin('the status', projections.status())).toMatchObject([{ status: 'Running' }])
    await expectWithin('the end', projections.enable(definition.name))
  })
})
