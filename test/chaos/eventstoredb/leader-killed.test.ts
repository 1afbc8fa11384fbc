import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startCluster, type Cluster } from '../../double/index.js'
import { createWorld, type World } from '../../support/service/world.js'

const pollOptions = { interval: 50 }

describe('the service on an EventStoreDB cluster that loses its leader', () => {
  let cluster: Cluster
  let world: World
  beforeAll(async () => {
    cluster = await startCluster(3)
    // A client that looks for the leader during an election connects to a follower. This test forces that case.
    world = await createWorld({ EVENT_STORE_URL: `${cluster.url}&nodePreference=follower` })
  })
  afterAll(async () => {
    await world.close()
    await cluster.close()
  })

  it('records each callback once, becomes ready again, and resumes projections after a leader change', async () => {
    const buildCallback = (n: number) => ({
      CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
      Operator_Account: 'erik',
      EventTime: Date.now(),
      RoomInfo: { RoomId: 'lasting', RoomName: String(n) },
    })
    const statuses: number[] = []
    for (let n = 0; n < 30; n += 1) {
      if (n === 10) {
        await cluster.stop(0)
      }
      const pendingResponse = world.callback(buildCallback(n)).then(({ status }) => void statuses.push(status))
      // The cluster has no leader between these two steps.
      if (n === 10) {
        setTimeout(() => cluster.setLeader(2), 300)
      }
      await pendingResponse
    }
    expect(statuses).toEqual(Array.from({ length: 30 }, () => 200))
    await expect.poll(async () => (await world.anonymous.get('/health/ready')).status, pollOptions).toBe(200)
    await expect
      .poll(
        async () => (await world.api('get', '/v1/projections')).body.items?.map(({ status }: { status: string }) => status),
        pollOptions,
      )
      .toEqual(['Running', 'Running'])
    const getHistory = () => world.api('get', '/v1/rooms/lasting/history?limit=100')
    await expect.poll(async () => (await getHistory()).body.items?.length, pollOptions).toBe(30)
  })
})
