import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  buildCreateCallback as create,
  buildDestroyCallback as destroy,
  buildMemberCallback,
  buildSeatsCallback,
  sendCallbacks,
} from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createApiCaller } from '../../support/service/test-settings.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const hourMs = 3_600_000
const recent = Date.now() - 10 * hourMs
const old = recent - 40 * 24 * hourMs
const giftCommand = 'Live.CallbackAfterSendGift'
const retention = { RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' }

const handOver = (RoomId: string, from: string, to: string, EventTime: number) => ({
  CallbackCommand: 'Live.CallbackAfterChangeOwner',
  RoomId,
  OriginalOwner_Account: from,
  CurrentOwner_Account: to,
  EventTime,
})
const gift = (RoomId: string, From_Account: string, EventTime: number) => ({
  CallbackCommand: giftCommand,
  RoomId,
  From_Account,
  EventTime,
})

let world: World
beforeAll(async () => {
  world = await createWorld({ LIVE_RECORD_ON_AIR: 'true', LIVE_CALLBACK_KEEP: giftCommand })
})
afterAll(() => world.close())

/** No erased account is listed, so that only the admission check can skip a line. */
const importBodies = async (...bodies: object[]) => {
  const lines = bodies.map((body) => JSON.stringify(body))
  return (await world.api('post', '/v1/callbacks/import').send({ lines, erased: [] }).expect(200)).body.results
}
const erase = (account: string) => world.api('post', '/v1/erasures').send({ account, reason: 'Request 17' })
const countEvents = async (account: string): Promise<number> => (await erase(account).query({ dryRun: true }).expect(200)).body.events
const isRecorded = async (body: object): Promise<boolean> => 'ledger-position' in (await world.callback(body).expect(200)).headers

describe('a callback that arrives after an erasure', () => {
  const erased = [
    create('hall', 'annabelle', recent),
    handOver('hall', 'annabelle', 'ben', recent + 1),
    handOver('misdated', 'annabelle', 'ben', recent + 100 * hourMs),
    create('live_annabelle', 'annabelle', recent),
    buildSeatsCallback('live_annabelle', { 0: 'annabelle', 1: null }, recent + 2),
    buildMemberCallback('live_annabelle', 'Leave', ['passer-by', 'annabelle'], recent + 3),
    gift('live_annabelle', 'annabelle', recent + 4),
    { ...gift('hall', 'annabelle', recent + 5), CallbackCommand: 'Live.CallbackAfterSomethingNew' },
    destroy('live_annabelle', recent + hourMs),
  ]
  beforeAll(async () => {
    await sendCallbacks(world, ...erased, create('live_regular', 'regular', recent - 2 * hourMs), destroy('live_regular', recent - hourMs))
    await erase('annabelle').expect(202)
  })

  it('adds nothing if it repeats an erased callback, also while the event index is rebuilt', async () => {
    await sendCallbacks(world, ...erased)
    await world.restart({}, () => rmSync(join(world.directory, 'derived'), { recursive: true }))
    await sendCallbacks(world, ...erased)

    expect(await countEvents('annabelle')).toBe(0)
  })

  it.each([
    ['differs in a field that the erasure kept', [handOver('hall', 'cy', 'dora', recent + 1)]],
    ['is about a room with its own broadcast', [create('live_ben', 'ben', recent + 1), destroy('live_ben', recent + hourMs)]],
    ['is about a room that the erasure did not rename', [create('live_regular', 'regular', recent)]],
    ['is about a room that is not named after its owner', [create('live_music', 'ben', recent)]],
    ['is about a later event', [handOver('hall', 'ben', 'annabelle', Date.now())]],
  ])('is recorded if it %s', async (_, bodies) => {
    expect(await Array.fromAsync(bodies, isRecorded)).not.toContain(false)
  })

  it("imports another host's broadcast that ended at the same time as an erased one", async () => {
    const results = await importBodies(create('live_cy', 'cy', recent + 1), destroy('live_cy', recent + hourMs))
    expect(results).toEqual([{ result: 'recorded' }, { result: 'recorded' }])
  })
})

it("does not bring back an erased gift in someone else's room whose ID keeps a mention of the sender", async () => {
  const bodies = [create('fans_of_zoe', 'ben', recent + 50), gift('fans_of_zoe', 'zoe', recent + 51)]
  await importBodies(...bodies)
  await erase('zoe').send({ mentions: 'keep' }).expect(202)

  expect(await importBodies(...bodies)).toMatchObject([{ result: 'duplicate' }, { result: 'erased' }])
})

it('records no line of an import that overlaps the erasure of the same callbacks', async () => {
  const handovers = Array.from({ length: 800 }, (_, index) => handOver('show_henrietta', 'henrietta', `host${index}`, recent + index + 1))
  const bodies = [create('show_henrietta', 'henrietta', recent), ...handovers, destroy('show_henrietta', recent + hourMs)]
  for (let start = 0; start < bodies.length; start += 100) {
    await importBodies(...bodies.slice(start, start + 100))
  }

  const erased = new AbortController()
  const importRepeatedly = async (): Promise<void> => {
    const lines = bodies.filter((_, index) => index % 100 === 0).map((body) => JSON.stringify(body))
    while (!erased.signal.aborted) {
      // On EventStoreDB, a request gets 503 if the read models are slow to apply the rewrite.
      const { status, body } = await createApiCaller(world.secret)(`${world.url}/v1/callbacks/import`, 'POST', { lines })
      expect(status === 503 ? [] : body.results).not.toContainEqual({ result: 'recorded' })
    }
  }
  await Promise.all([importRepeatedly(), Promise.resolve(erase('henrietta').expect(202)).finally(() => erased.abort())])

  expect(await countEvents('henrietta')).toBe(0)
})

describe('a callback that is older than the retention period', () => {
  const expired = [create('gone', 'gwendolyn', old), buildSeatsCallback('gone', { 0: 'gwendolyn' }, old + 1), destroy('gone', old + hourMs)]
  beforeAll(async () => {
    await sendCallbacks(world, ...expired, create('marathon', 'ben', old))
    await world.restart(retention)
    await eventually(
      () => world.api('get', '/v1/rooms/gone'),
      ({ status }) => status === 404,
    )
  })

  it('does not bring back an expired room, also after its ID is used again', async () => {
    await sendCallbacks(world, ...expired, gift('gone', 'gwendolyn', old), create('gone', 'ben', recent + 7))

    expect(await importBodies(...expired)).toEqual(expired.map(() => ({ result: 'ignored', expired: true })))
    expect(await countEvents('gwendolyn')).toBe(0)
  })

  it('does not become the start of a newer broadcast that only reconciliation has seen', async () => {
    const steps = createRoomSteps(world)
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('create', 'adopted')
    await steps.reconcile('adopted').expect(200)

    expect(await isRecorded(create('adopted', 'gwendolyn', old))).toBe(false)
  })

  it('does not become the start of a newer broadcast that reconciliation saw after its first callback', async () => {
    const steps = createRoomSteps(world)
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('create', 'joined')
    await sendCallbacks(world, handOver('joined', 'ben', 'cy', Date.now()))
    await steps.reconcile('joined').expect(200)

    expect(await isRecorded(buildSeatsCallback('joined', { 0: 'gwendolyn' }, old + 1))).toBe(false)
    expect(await isRecorded(create('joined', 'gwendolyn', old))).toBe(false)
  })

  it('is recorded if the start of its broadcast is unknown, and reconciliation has seen only a later broadcast', async () => {
    const steps = createRoomSteps(world)
    await sendCallbacks(world, handOver('reopened', 'ben', 'cy', recent))
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('create', 'reopened')
    await steps.reconcile('reopened').expect(200)

    expect(await isRecorded(create('reopened', 'ben', old))).toBe(true)
  })

  it('is recorded if its broadcast is in the ledger, or lasted beyond the cutoff', async () => {
    expect(await isRecorded(handOver('marathon', 'ben', 'cy', old + 1))).toBe(true)
    expect(await isRecorded(buildSeatsCallback('marathon', { 0: 'ben' }, old - 500))).toBe(true)
    expect(await importBodies(create('long', 'ben', old), destroy('long', recent))).toEqual([
      { result: 'recorded' },
      { result: 'recorded' },
    ])
  })

  it.each([
    ['room', { roomId: 'held-room' }, 'ben'],
    ['account', { account: 'witness' }, 'witness'],
  ])('is recorded if a hold covers its %s', async (kind, subject, owner) => {
    await world
      .api('post', '/v1/legal-holds')
      .send({ ...subject, reason: 'Case 4' })
      .expect(201)

    expect(await isRecorded(create(`held-${kind}`, owner, old))).toBe(true)
    expect(await isRecorded(destroy(`held-${kind}`, old + hourMs))).toBe(true)
  })

  it('is recorded after the retention period is lengthened', async () => {
    await world.restart({ RETENTION_DAYS: '60' })
    expect(await isRecorded(expired[0]!)).toBe(true)
  })
})
