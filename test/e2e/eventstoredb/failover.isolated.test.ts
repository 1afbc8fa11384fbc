import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../double/index.js'
import { startRestorableServer } from '../../support/servers/restorable-server.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { readStoreEvents } from '../../support/service/test-store.js'
import { startTwoInstances } from '../../support/service/two-instances.js'
import { eventually } from '../../support/service/world.js'

const startOwnCluster = async () => {
  const cluster = await startCluster(3)
  onTestFinished(() => cluster.close())
  return cluster
}

const retryWhileUnavailable = (send) => eventually(send, ({ status }) => status !== 503)

const expectNoLoss = async ({ api }) => {
  expect((await retryWhileUnavailable(() => api('get', '/v1/audit/export'))).status).toBe(200)
  expect((await api('get', '/v1/coverage').expect(200)).body.items.map(({ cause }) => cause)).not.toContain('restored')
  expect((await api('get', '/v1/status').expect(200)).body.retention.pauseCause).not.toBe('events-lost')
}

describe('a follower that is behind', () => {
  it('is not read during a failover, and causes no report of a loss', async () => {
    const cluster = await startOwnCluster()
    const { world, get, recordOldBroadcast, listRoomIds } = await startRestorableWorld('eventstoredb', {
      EVENT_STORE_URL: `${cluster.url}&nodePreference=follower`,
      RETENTION_DAYS: '365',
    })
    const follower = cluster.members[1]
    follower.stopReplicating()
    await recordOldBroadcast('before', 'anna')
    const { cursor } = await get('/v1/events')

    await cluster.stop(0)
    cluster.setLeader(2)

    expect((await retryWhileUnavailable(() => world.api('get', `/v1/events?after=${cursor}`))).status).toBe(200)
    await recordOldBroadcast('later', 'ben')
    // This also covers the thread of the read models, which has its own connection.
    expect(follower.scannedRecordCount).toBe(0)
    await expect.poll(listRoomIds).toEqual(['before', 'later'])
    await expectNoLoss(world)
  })
})

describe('a leader that has missed an election', () => {
  /** `idle` stays connected to the old leader, and `world` records a transfer on the new one. */
  const start = async (settings = {}) => {
    const cluster = await startOwnCluster()
    const steps = await startTwoInstances({ EVENT_STORE_URL: cluster.members[0].url, RETENTION_DAYS: '365', ...settings })
    const { world, second: idle, sendOldCallback, get } = steps
    const transfer = (from, to) => sendOldCallback('ChangeOwner', { RoomId: 'hall', OriginalOwner_Account: from, CurrentOwner_Account: to })
    await sendOldCallback('CreateRoom', { RoomInfo: { RoomId: 'hall', Owner_Account: 'anna' } })
    await world.api('put', '/v1/consumers/billing').send({ from: 'start' }).expect(201)
    await idle.api('get', '/v1/rooms/hall').expect(200)
    let tellOfElection
    await world.restart({ EVENT_STORE_URL: cluster.members[1].url }, () => (tellOfElection = cluster.deposeLeader(1)))
    onTestFinished(tellOfElection)
    await transfer('anna', 'ben')
    await transfer('ben', 'carla')
    await expect.poll(async () => (await get('/v1/rooms/hall')).owner).toBe('carla')
    return { ...steps, idle, tellOfElection }
  }

  it('rejects no good cursor', async () => {
    const { idle, get, tellOfElection } = await start()
    const { cursor } = await get('/v1/events')
    const { nextCursor: trailCursor } = await get('/v1/rooms/hall/owners?limit=2')
    // The old leader has this event, but does not know of its delivery.
    const { cursor: deliveredCursor } = await get('/v1/consumers/billing/events?limit=1')
    const requests = {
      poll: () => idle.api('get', `/v1/events?after=${cursor}`),
      trail: () => idle.api('get', `/v1/rooms/hall/owners?cursor=${trailCursor}`),
      acknowledge: () => idle.api('post', '/v1/consumers/billing/ack').send({ cursor: deliveredCursor }),
      seek: () => idle.api('post', '/v1/consumers/billing/seek').send({ to: cursor }),
      register: () => idle.api('put', '/v1/consumers/reports').send({ from: cursor }),
    }
    const stream = () => idle.api('get', '/v1/events/stream').set('Last-Event-ID', cursor)

    await Promise.all(
      Object.entries({ ...requests, stream }).map(async ([name, send]) => {
        const { status, headers } = await send()
        expect.soft([status, headers['retry-after']], name).toEqual([503, expect.any(String)])
      }),
    )
    tellOfElection()

    for (const [name, send] of Object.entries(requests)) {
      expect((await retryWhileUnavailable(send)).ok, name).toBe(true)
    }
    await expectNoLoss(idle)
  })

  it('is not taken for a restored server because the sink has a newer checkpoint', async () => {
    const sink = mkdtempSync(join(tmpdir(), 'room-ledger-sink-'))
    onTestFinished(() => rmSync(sink, { recursive: true }))
    const { idle, signCheckpoint, tellOfElection } = await start({ AUDIT_CHECKPOINT_SINK: sink, AUDIT_CHECKPOINT_INTERVAL_MS: '200' })
    await signCheckpoint()

    // This request makes the instance compare the log with the sink.
    await idle.api('post', '/v1/audit/restores').send({ reason: 'Check' }).expect(503)

    expect((await idle.api('get', '/health/ready')).text).not.toContain('inconsistent')
    tellOfElection()
    await expectNoLoss(idle)
  })
})

it('rejects a recent cursor as soon as a real restore has been detected', async () => {
  const server = await startRestorableServer()
  const { world, get, recordOldBroadcast } = await startRestorableWorld('eventstoredb', {
    EVENT_STORE_URL: server.url,
    RETENTION_DAYS: '365',
  })
  const rollBack = await server.backUp()
  await recordOldBroadcast('lost', 'anna')
  const { cursor } = await get('/v1/events')

  await rollBack()

  await expect.poll(async () => (await get('/v1/status')).retention.pauseCause).toBe('events-lost')
  expect((await world.api('get', `/v1/events?after=${cursor}`)).body.type).toBe('/problems/cursor-not-in-ledger')
})

it('backs up and migrates the last surviving node of a cluster', async () => {
  const cluster = await startOwnCluster()
  const { world, run, backups, recordOldBroadcast } = await startRestorableWorld('eventstoredb', { EVENT_STORE_URL: cluster.url })
  await recordOldBroadcast('hall', 'anna')
  const survivorUrl = cluster.members[2].url

  await world.restart({}, async () => {
    await Promise.all([cluster.stop(0), cluster.stop(1)])
    const results = await Promise.all([
      run(['backup', join(backups, 'backup')], { EVENT_STORE_URL: survivorUrl }),
      run(['migrate', '--from', survivorUrl, '--to', `sqlite:${join(backups, 'migrated.db')}`]),
    ])
    expect(results).toMatchObject([{ code: 0 }, { code: 0 }])
    await cluster.start(0)
  })

  for (const file of ['backup/room-ledger.db', 'migrated.db']) {
    expect(await readStoreEvents(`sqlite:${join(backups, file)}`, 'room-')).toMatchObject([
      { type: 'RoomCreated' },
      { type: 'RoomDestroyed' },
    ])
  }
})
