import { describe, expect, it, onTestFinished } from 'vitest'
import { startReceiver } from '../../support/servers/receiver.js'
import { eventually } from '../../support/service/world.js'
import { startOwnRestorableWorld } from '../../support/steps/restore-steps.js'

const ann = 'annabelle'

describe('a restore that cannot carry over the decisions', () => {
  it('rejects erasures until an administrator resumes, and says so without RETENTION_DAYS', async () => {
    const { world, get, run, recordOldBroadcast, backUp, hold, restore, erase } = await startOwnRestorableWorld()
    const request = { account: ann, reason: 'Requested' }
    await recordOldBroadcast('hall', ann)
    await backUp()
    await hold({ account: ann })
    expect((await get('/v1/status')).retention).toBeNull()

    await restore({ isLedgerLost: true })

    expect((await get('/v1/status')).retention).toMatchObject({ days: null, pauseCause: 'restored', paused: expect.any(String) })
    expect((await world.api('get', '/metrics')).text).toMatch(/^room_ledger_retention_paused\S* 1$/m)
    expect((await run(['doctor'])).stdout).toMatch(/fix +retention +is paused.*retention\/resume/)
    expect((await world.api('post', '/v1/erasures').send(request).expect(409)).body.type).toBe('/problems/decisions-unconfirmed')
    const dryRun = await world.api('post', '/v1/erasures?dryRun=true').send(request).expect(200)
    expect(dryRun.body.blockers).toEqual([{ cause: 'decisions-unconfirmed', roomId: null }])
    await world.restart({}, async () => {
      const result = await run(['erase', ann, '--reason', 'Requested'])
      expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining('/v1/retention/resume') })
    })
    expect((await get('/v1/rooms/hall')).owner).toBe(ann)

    await world.api('post', '/v1/retention/resume').send({ reason: 'Holds checked' }).expect(200, {})
    expect((await get('/v1/status')).retention).toBeNull()
    expect(await erase(ann)).toMatchObject({ rooms: 1 })
  })

  it('pauses each webhook until it is resumed, and keeps its events', async () => {
    const { world, get, run, recordOldBroadcast, backUp, restore } = await startOwnRestorableWorld()
    const receiver = await startReceiver()
    onTestFinished(() => receiver.close())
    for (const name of ['deleted', 'kept']) {
      await world
        .api('put', `/v1/webhooks/${name}`)
        .send({ url: `${receiver.url}/${name}`, from: 'now' })
        .expect(201)
    }
    await backUp()
    await world.api('delete', '/v1/webhooks/deleted').expect(204)

    expect(await restore({ isLedgerLost: true })).toMatch(/webhook deleted .* is paused/)
    await recordOldBroadcast('hall', ann)
    await world.api('post', '/v1/retention/resume').send({ reason: 'Holds checked' }).expect(200)
    await world.api('post', '/v1/webhooks/kept/resume').expect(200)

    await eventually(() => receiver.deliveries.length >= 2)
    expect(receiver.deliveries.map(({ url }) => url)).toEqual(['/events/kept', '/events/kept'])
    expect(await get('/v1/webhooks/deleted')).toMatchObject({ state: 'paused', why: expect.stringContaining('may have lost'), lag: 2 })

    const listProblems = async () => (await run(['doctor'])).stdout.match(/^fix +webhooks +\S+/gm)
    expect(await listProblems()).toEqual([expect.stringContaining('deleted')])
    await world.api('post', '/v1/webhooks/deleted/pause').expect(200)
    expect(await listProblems()).toBeNull()
  })
})

it('pauses nothing after a restore that has carried over the decisions', async () => {
  const { world, get, run, backUp, restore } = await startOwnRestorableWorld()
  const receiver = await startReceiver()
  onTestFinished(() => receiver.close())
  await world.api('put', '/v1/webhooks/kept').send({ url: receiver.url, from: 'now' }).expect(201)
  await backUp()

  await restore()

  expect((await get('/v1/status')).retention).toBeNull()
  expect((await get('/v1/webhooks/kept')).state).toBe('active')
  expect((await run(['doctor'])).stdout).not.toContain('is paused')
})
