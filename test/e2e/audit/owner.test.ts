import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const minutes = (count: number): number => count * 60_000

describe('the owner lookup', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  /** The time of the first callback. All later callbacks are also in the past. */
  const start = Date.now() - minutes(600)
  const at = (ms: number): string => new Date(start + ms).toISOString()
  beforeAll(async () => {
    world = await createWorld()
    steps = createRoomSteps(world)
  })
  afterAll(() => world.close())

  const sendCallback = (command: string, ms: number, body: object) =>
    world.callback({ CallbackCommand: `Live.CallbackAfter${command}`, EventTime: start + ms, ...body }).expect(200)
  const create = (roomId: string, ms: number, owner: string) =>
    sendCallback('CreateRoom', ms, { RoomInfo: { RoomId: roomId, RoomName: roomId, Owner_Account: owner } })
  const changeOwner = (roomId: string, ms: number, from: string, to: string) =>
    sendCallback('ChangeOwner', ms, { RoomId: roomId, OriginalOwner_Account: from, CurrentOwner_Account: to })
  const getOwner = async (roomId: string, time: string, extraQuery: object = {}) =>
    (
      await world
        .api('get', '/v1/audit/owner')
        .query({ roomId, at: time, ...extraQuery })
        .expect(200)
    ).body

  it('includes the end time of an ownership period that ended after the requested time', async () => {
    await create('past', 0, 'anna')
    await changeOwner('past', minutes(20), 'anna', 'carla')
    await changeOwner('past', minutes(96), 'carla', 'dora')
    const ownership = await getOwner('past', at(minutes(65)))
    expect(ownership).toMatchObject({
      roomId: 'past',
      owner: 'carla',
      since: at(minutes(20)),
      until: at(minutes(96)),
      evidence: [expect.any(String)],
    })
    expect(ownership.sentence).toBe(
      `The owner of room past at ${at(minutes(65))} was carla, from ${at(minutes(20))} until ${at(minutes(96))}.`,
    )
    // All events were recorded later, so the ledger knew nothing at that time.
    expect(ownership.knownThen).toEqual({
      owner: null,
      sentence: `As known at ${at(minutes(65))}: room past was not yet known at that time, because none of its events had been recorded.`,
    })
    expect(await getOwner('past', at(minutes(100)))).toMatchObject({
      owner: 'dora',
      until: null,
      sentence: expect.stringMatching(/dora, who has owned it since .+ and still does\.$/),
    })
  })

  it('names the previous owner as known at a time before a late callback was recorded', async () => {
    await create('late', 0, 'ben')
    const { recordedAt } = (await steps.getOwners('late')).items[0]
    await expect.poll(() => Date.now()).toBeGreaterThan(Date.parse(recordedAt))
    await changeOwner('late', minutes(20), 'ben', 'dora')

    expect(await getOwner('late', recordedAt)).toMatchObject({
      owner: 'dora',
      knownThen: { owner: 'ben', sentence: expect.stringMatching(/^As known at .+ was ben, since /) },
    })
  })

  it('marks the list of possible owners as incomplete when two consecutive owner changes were lost', async () => {
    await steps.create('lost-two', { owner: 'ben' }).set('Prefer', 'wait=10').expect(200)
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('transferOwner', 'lost-two', { account: 'ben', newOwner: 'mia' })
    const betweenChanges = new Date(Date.now() + 1).toISOString()
    await new Promise((resolve) => setTimeout(resolve, 10))
    await steps.actAtVendor('transferOwner', 'lost-two', { account: 'mia', newOwner: 'noah' })
    await steps.setFaults()
    await steps.reconcile('lost-two').expect(200)
    const ownership = await getOwner('lost-two', betweenChanges)
    expect(ownership).toMatchObject({ owner: null, candidates: ['ben', 'noah'], since: null, until: null })
    expect(ownership.sentence).toContain('is unknown: it was ben or noah, or somebody in between whom nobody reported.')
    expect(ownership.sinceWithin.after < betweenChanges && betweenChanges < ownership.sinceWithin.by).toBe(true)
    expect(await steps.getOwners('lost-two')).toMatchObject({
      continuous: false,
      gaps: [{ expected: 'ben', found: 'noah' }],
      items: [{ to: 'ben' }, { from: null, to: 'noah', link: 'gap' }],
    })
    const { text: report } = await world.api('get', '/v1/audit/report').query({ roomId: 'lost-two', at: betweenChanges })
    expect(report).toContain(ownership.sentence)
    expect(report).not.toContain('continuous')
  })

  it('returns a null owner with an explanation when the room is unknown or did not exist at the requested time', async () => {
    await create('young', minutes(30), 'anna')
    expect(await getOwner('young', at(0))).toMatchObject({
      owner: null,
      since: null,
      until: null,
      sentence: expect.stringContaining('when it was created'),
    })
    expect(await getOwner('nowhere', at(0))).toMatchObject({
      owner: null,
      evidence: [],
      sentence: 'The ledger has no record of room nowhere.',
    })
    await sendCallback('DestroyRoom', minutes(40), { RoomId: 'young', EventType: 'DestroyByUser' })
    expect(await getOwner('young', at(minutes(50)))).toMatchObject({
      owner: null,
      sentence: `Nobody owned room young at ${at(minutes(50))}, because it was destroyed at ${at(minutes(40))}. Its last known owner was anna.`,
    })
  })

  it.each([
    '/v1/audit/owner?roomId=past&',
    '/v1/audit/report?roomId=past&',
    '/v1/rooms/past?',
    '/v1/rooms/past/owners?',
    '/v1/rooms/past/history?',
    '/v1/accounts/anna/ownerships?',
  ])('rejects a future time on %s', async (path) => {
    for (const field of ['at', 'knownAt']) {
      const { status, body } = await world.api('get', `${path}${field}=${new Date(Date.now() + minutes(2)).toISOString()}`)
      expect([status, Object.keys(body.errors)]).toEqual([400, [field]])
      // The client's clock may be slightly ahead.
      await world.api('get', `${path}${field}=${new Date(Date.now() + 20_000).toISOString()}`).expect(200)
    }
  })

  it.each([
    [200, undefined, ['UTC', 'GMT', 'Europe/Berlin', 'asia/shanghai', 'Etc/GMT-8', '+08:00', '-0530', 'CET']],
    // Each of these names has several meanings, but Node silently picks one: CST is US Central, IST is India, and BST is Bangladesh.
    [400, [expect.stringContaining('Asia/Shanghai')], ['CST', 'IST', 'BST', 'EST', 'PST', 'ast', 'Mars', '+25:00', '']],
  ])('responds with status %i and the validation error %j when the time zone is one of %j', async (status, problem, zones) => {
    for (const zone of zones) {
      for (const path of ['owner', 'report']) {
        const response = await world.api('get', `/v1/audit/${path}`).query({ roomId: 'past', at: at(minutes(65)), zone })
        expect([zone, path, response.status, response.body.errors?.zone]).toEqual([zone, path, status, problem])
      }
    }
    // The plus sign is not percent-encoded here.
    await world.api('get', `/v1/audit/report?roomId=past&zone=+08:00`).expect(200)
  })

  it('writes the summary sentence in the requested time zone and language', async () => {
    const { sentence } = await getOwner('past', at(minutes(65)), { zone: 'Asia/Tokyo' })
    expect(sentence).toContain('+9')
    const { body } = await world
      .api('get', '/v1/audit/owner')
      .query({ roomId: 'past', at: at(minutes(65)) })
      .set('Accept-Language', 'zh-CN,en;q=0.5')
    expect(body.sentence).toContain('的房主是 carla')
    const currentResponse = await world.api('get', '/v1/audit/owner').query({ roomId: 'past' }).set('Accept-Language', 'zh')
    expect(currentResponse.body.sentence).toContain('房间 past 现在')
  })
})
