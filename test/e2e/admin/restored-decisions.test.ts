import { randomUUID } from 'node:crypto'
import { describe, expect, it, onTestFinished } from 'vitest'
import { openSqliteEventStore } from '#store/sqlite'
import { startReceiver } from '../../support/servers/receiver.js'
import { expectErased, startOwnRestorableWorld as start, startRestorableWorld } from '../../support/steps/restore-steps.js'
import { eventually } from '../../support/service/world.js'

const ann = 'annabelle'
const retention = { RETENTION_DAYS: '30' }

describe('legal holds', () => {
  it('carries over holds and releases, so that retention empties only what is not held', async () => {
    const { recordOldBroadcast, hold, release, backUp, restore, get, waitForExpiry, listRoomIds } = await start()
    await recordOldBroadcast('held', 'ben')
    await recordOldBroadcast('released', 'ben')
    const earlierHold = await hold({ roomId: 'released' })
    await backUp()
    const laterHold = await hold({ roomId: 'held' })
    await release(earlierHold)

    expect(await restore({ env: retention })).toContain(laterHold.holdId)

    await waitForExpiry('released')
    expect((await get('/v1/legal-holds?active=true')).items).toEqual([laterHold])
    expect(await eventually(listRoomIds, (ids) => ids.length < 2)).toEqual(['held'])
  })

  it('pauses retention if the replaced ledger is lost, also after a second restore', async () => {
    const steps = await start()
    const { world, recordOldBroadcast, backUp, restore, get, waitForExpiry } = steps
    await recordOldBroadcast('hall', 'ben')
    await backUp()

    expect(await restore({ isLedgerLost: true })).toContain('/v1/retention/resume')
    await restore({ env: retention })

    await eventually(async () => (await get('/v1/status')).retention.paused)
    await get('/v1/rooms/hall')
    await world.api('post', '/v1/retention/resume').send({ reason: 'Holds checked' })
    await waitForExpiry('hall')
  })
})

describe('erasures', () => {
  it('applies an erasure despite a later hold, notifies subscribers, and keeps earlier checkpoints valid', async () => {
    const steps = await start()
    await steps.recordOldBroadcast(`live_${ann}`, ann, 'ben')
    const checkpoint = await steps.signCheckpoint()
    await steps.backUp()
    await steps.release(await steps.hold({ account: ann }))
    const { erasureId } = await steps.erase(ann)
    await steps.hold({ account: 'ben' })

    await steps.restore()
    expect(await steps.restore()).toContain(erasureId)

    await expectErased(steps, ann, checkpoint)
    expect((await steps.get('/v1/rooms/live_erased:1/owners')).items).toMatchObject([{ to: 'erased:1' }, { to: 'ben' }])
    expect((await steps.get('/v1/events?types=SubjectErased')).events).toMatchObject([{ data: { erasureId } }])
    expect((await steps.get('/v1/legal-holds')).items).toHaveLength(2)
  })

  it('brings back expired data, says so, and never reuses an erasure number', async () => {
    const steps = await start()
    await steps.recordOldBroadcast('hall', 'benedict')
    await steps.backUp()
    await steps.world.restart(retention)
    await steps.waitForExpiry('hall')
    await steps.erase(ann)

    expect(await steps.restore()).toMatch(/2 expired events[^]*cannot be matched/)

    await steps.erase('benedict')
    expect((await steps.get('/v1/rooms/hall')).owner).toBe('erased:3')
  })

  it('keeps the expired broadcasts of a renamed room empty', async () => {
    const steps = await start()
    await steps.recordOldBroadcast(`live_${ann}`, ann)
    await steps.rooms.create(`live_${ann}`, { owner: ann }).set('Prefer', 'wait=10').expect(200)
    await steps.rooms.destroy(`live_${ann}`).set('Prefer', 'wait=10').expect(200)
    await steps.backUp()
    await steps.erase(ann)
    await steps.world.restart({ ...retention, RETENTION_SCOPE: 'all' })
    await eventually(async () => (await steps.readEvents('retentionBatches')).length > 0)

    await steps.restore()

    await expectErased(steps, ann)
    expect(await steps.get('/v1/rooms/live_erased:1')).toMatchObject({ life: 2 })
  })

  it('erases events that only the backup has, when an earlier restore is undone', async () => {
    const steps = await start()
    await steps.recordOldBroadcast(`live_${ann}`, ann, 'ben')
    await steps.backUp()
    await steps.recordOldBroadcast(`live_${ann}`, ann)
    await steps.recordOldBroadcast('stage', ann)
    await steps.restore()
    await steps.erase(ann)
    await steps.hold({ account: 'ben' })

    await steps.restore({ name: 'replaced-1' })

    await expectErased(steps, ann)
    expect(await steps.listRoomIds()).toEqual(['live_erased:1', 'stage'])
    expect((await steps.get('/v1/erasures')).items).toHaveLength(1)
  })
})

describe('clients', () => {
  it('rejects the key and the ETag of a lost command, and keeps those that the backup has', async () => {
    const { world, rooms, backUp, restore } = await start()
    const getEtag = async () => (await world.api('get', '/v1/rooms/hall')).headers['etag']
    const create = () => rooms.create('hall').set({ 'Idempotency-Key': 'create', Prefer: 'wait=10' })
    const handOver = (owner: string) => rooms.changeOwner('hall', owner).set({ 'Idempotency-Key': owner, Prefer: 'wait=10' })
    await create().expect(200)
    const keptEtag = await getEtag()
    await backUp()
    const lostEtags: string[] = []
    for (const owner of ['ben', 'carla']) {
      await handOver(owner).expect(200)
      lostEtags.push(await getEtag())
      await restore()
    }
    expect(await getEtag()).toBe(keptEtag)
    await handOver('dora').expect(200)

    await create().expect(200)
    expect((await handOver('ben').expect(409)).body.type).toBe('/problems/operation-removed')
    expect(await rooms.getVendorRoom('hall')).toMatchObject({ owner: 'dora' })
    const staleEtags = [...lostEtags, `"${(await rooms.getRoom('hall')).revision}"`].join()
    await world.api('get', '/v1/rooms/hall').set('If-None-Match', staleEtags).expect(200)
    await rooms.destroy('hall').set('If-Match', staleEtags).expect(412)
    const currentEtag = await getEtag()
    await rooms.destroy('hall').set({ 'If-Match': currentEtag, Prefer: 'wait=10' }).expect(200)
  })

  it('carries over webhook changes, and starts a webhook whose position was lost at the end of the backup', async () => {
    const { world, get, recordOldBroadcast, backUp, restore } = await start()
    const receiver = await startReceiver()
    onTestFinished(() => receiver.close())
    const add = (name: string) => world.api('put', `/v1/webhooks/${name}`).send({ url: receiver.url, from: 'now' }).expect(201)
    await recordOldBroadcast('kept', 'ben')
    await add('deleted')
    await add('paused')
    await backUp()
    await world.api('delete', '/v1/webhooks/deleted').expect(204)
    await world.api('post', '/v1/webhooks/paused/pause').expect(200)
    await recordOldBroadcast('lost', 'ben')
    await add('added')

    await restore()

    expect((await get('/v1/webhooks')).items).toMatchObject([
      { name: 'added', state: 'active', position: (await get('/v1/events')).cursor },
      { name: 'paused', state: 'paused' },
    ])
  })

  it("starts a consumer whose position was lost at the ledger's own last event, not at another program's", async () => {
    const { world, get, recordOldBroadcast, backUp, restore } = await startRestorableWorld('sqlite')
    await recordOldBroadcast('kept', 'ben')
    const { cursor } = await get('/v1/events?after=now')
    await world.restart({}, async () => {
      const store = await openSqliteEventStore({ path: world.store.url.replace('sqlite:', '') })
      await store.append('room-other', [{ id: randomUUID(), type: 'RoomCleaned', data: {}, metadata: {} }], 'any')
      await store.close()
    })
    await backUp()
    await recordOldBroadcast('lost', 'ben')
    await world.api('put', '/v1/consumers/added').send({ from: 'now' }).expect(201)

    await restore()

    expect(await get('/v1/consumers/added/events')).toMatchObject({ events: [], cursor })
    expect(await get('/v1/consumers/added')).toMatchObject({ position: cursor })
  })

  it("carries over a webhook's move, and prints only the origin of its new URL", async () => {
    const { world, get, backUp, restore } = await start()
    const [former, receiver] = [await startReceiver(), await startReceiver()]
    onTestFinished(async () => void (await Promise.all([former.close(), receiver.close()])))
    const url = `${receiver.url}?token=only-for-us`
    await world.api('put', '/v1/webhooks/moved').send({ url: former.url, from: 'now' }).expect(201)
    await backUp()
    await world.api('post', '/v1/webhooks/moved/move').send({ url }).expect(200)

    const output = await restore()

    expect(await get('/v1/webhooks/moved')).toMatchObject({ url })
    expect(output).toContain(`webhook moved (${new URL(url).origin})`)
    expect(output).not.toContain('only-for-us')
  })

  it('tells a consumer about each restore until it seeks', async () => {
    const { world, get, recordOldBroadcast, backUp, restore } = await start()
    const path = '/v1/consumers/warehouse'
    await recordOldBroadcast('hall', 'ben')
    await world.api('put', path).send({ from: 'start' }).expect(201)
    await backUp()
    expect(await get(path)).not.toHaveProperty('restoredAt')

    await restore()

    const { restoredAt, cursor } = await get(`${path}/events`)
    expect(restoredAt > world.startedAt).toBe(true)
    const acknowledgment = (await world.api('post', `${path}/ack`).send({ cursor })).body
    for (const response of [acknowledgment, await get(path), (await get('/v1/consumers')).items[0], await get('/v1/events')]) {
      expect(response).toMatchObject({ restoredAt })
    }
    expect((await world.api('put', '/v1/consumers/new').send({ from: 'start' })).body).not.toHaveProperty('restoredAt')
    expect((await world.api('post', `${path}/seek`).send({ to: cursor })).body).not.toHaveProperty('restoredAt')
    expect(await get(`${path}/events`)).not.toHaveProperty('restoredAt')
    await restore()
    expect((await get(path)).restoredAt > restoredAt).toBe(true)
  })

  it('keeps the record of a later restore, and continues to sign', async () => {
    const { get, recordOldBroadcast, backUp, restore, verify } = await start()
    await backUp('older')
    await recordOldBroadcast('hall', 'ben')
    await backUp()
    await restore({ args: ['--reason', 'First'] })
    const [record] = (await get('/v1/audit/restores')).items

    await restore({ name: 'older' })

    expect((await get('/v1/audit/restores')).items).toEqual([expect.objectContaining({ number: 2 }), record])
    expect(await verify()).toMatchObject({ code: 0, stdout: expect.stringContaining('First') })
  })
})
