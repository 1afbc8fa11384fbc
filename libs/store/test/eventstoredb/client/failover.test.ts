import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { validateProjection, type Projections } from '#store/projections'
import type { EventStore } from '#store'
import { startCluster, type Cluster } from '../../../../../test/double/index.js'
import { appendOk, collect, numberedEvent, getEventNumbers, expectWithin } from '../../support/store-fixture.js'
import { openEventStoreDb } from '../../../src/eventstoredb/index.js'
import { createCountingProjection } from '../projections/workbench.js'

const { definition } = createCountingProjection()

/** During an election, the client connects to a follower. These tests allow reads there, so that another call has to find the leader. */
describe('a client that is connected to a follower node', () => {
  let cluster: Cluster
  let store: EventStore
  let projections: Projections
  beforeEach(async () => {
    cluster = await startCluster(3)
    const database = await openEventStoreDb({ connectionString: `${cluster.url}&nodePreference=follower`, requiresLeader: false })
    store = database.store
    projections = database.projections([definition], { check: validateProjection })
  })
  afterEach(async () => {
    await store.close()
    await cluster.close()
  })
  const countOpenAppends = (index: number): number => cluster.members[index]!.calls.countInFlight('batchAppend')

  it('reconnects to the leader to append, and fails over when that leader dies', async () => {
    await appendOk(store, 'room-1', [numberedEvent(0)], 'noStream')
    expect(countOpenAppends(0)).toBe(1)
    await cluster.stop(0)
    cluster.setLeader(2)
    await appendOk(store, 'room-1', [numberedEvent(1)], 0)
    expect(countOpenAppends(2)).toBe(1)
    expect(getEventNumbers(await collect(store.readStream('room-1')))).toEqual([0, 1])
  })

  it('fails over when the leader is partitioned from the cluster', async () => {
    await appendOk(store, 'room-1', [numberedEvent(0)], 'noStream')
    cluster.isolate(0)
    cluster.setLeader(1)
    await expectWithin('the append', appendOk(store, 'room-1', [numberedEvent(1)], 0))
    expect(countOpenAppends(1)).toBe(1)
  })

  it('sends projection requests to the leader', async () => {
    await expectWithin('the start', projections.start())
    expect(await expectWithin('the status', projections.status())).toMatchObject([{ status: 'Running' }])
  })

  it('sends projection requests to the next leader when the first one dies', async () => {
    await projections.start()
    await cluster.stop(0)
    cluster.setLeader(1)
    expect(await expectWithin('the status', projections.status())).toMatchObject([{ status: 'Running' }])
    await expectWithin('the end', projections.enable(definition.name))
  })
})
