import { parse } from 'csv-parse/sync'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createWorld, type World } from '../../support/service/world.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'

let world: World
const start = Date.now() - 3_600_000
const get = async (path: string) => (await world.api('get', path).expect(200)).body
const getCsv = async (query: string) =>
  parse((await world.api('get', `/v1/audit/anomalies?format=csv&${query}`).expect(200)).text, { columns: true, bom: true })
const buildTransfer = (RoomId: string, from: string, to: string, EventTime: number) => ({
  CallbackCommand: 'Live.CallbackAfterChangeOwner',
  RoomId,
  OriginalOwner_Account: from,
  CurrentOwner_Account: to,
  Operator_Account: 'zq_operator',
  EventTime,
})

beforeAll(async () => {
  world = await createWorld()
  await sendCallbacks(
    world,
    buildCreateCallback('hall', '0042', start),
    buildTransfer('hall', 'ben', 'carla', start + 1_000),
    buildDestroyCallback('hall', start + 2_000),
  )
  // More than one page of the download.
  const lines = Array.from({ length: 600 }, (_, index) => JSON.stringify(buildTransfer('busy', 'anna', 'ben', start + index)))
  for (const batch of [lines.slice(0, 300), lines.slice(300)]) {
    await world.api('post', '/v1/callbacks/import').send({ lines: batch }).expect(200)
  }
})
afterAll(() => world.close())

describe('the file of anomalies', () => {
  it.each([
    '',
    'roomId=busy',
    'lateMs=5',
    'lateMs=5&roomId=busy',
    'kind=owner-gap&until=2100-01-01T00:00:00Z',
    'until=2020-01-01T00:00:00Z',
  ])('has the same items as the pages with "%s"', async (query) => {
    const listed = []
    for (let cursor = ''; cursor !== null;) {
      const page = await get(`/v1/audit/anomalies?limit=400&${query}${cursor && `&cursor=${cursor}`}`)
      listed.push(...page.items.map(({ kind, eventIds }) => [kind, eventIds.join(' ')]))
      cursor = page.nextCursor
    }
    expect((await getCsv(`limit=1&${query}`)).map(({ kind, eventIds }) => [kind, eventIds])).toEqual(listed)
    expect(listed.length >= 599).toBe(!query.includes('2020'))
  })

  it('has the accounts, the times, and each review in one row, until an erasure removes a note', async () => {
    const [gap] = (await get('/v1/audit/anomalies?roomId=hall&kind=owner-gap')).items
    const review = (note: string) =>
      world.api('post', `/v1/audit/anomalies/${gap.eventIds.at(-1)}/reviews`).send({ note, kind: 'owner-gap' })
    const { body: first } = await review('=Asked, "twice"').expect(201)
    const { body: second } = await review('Explained').set('On-Behalf-Of', 'zq_reviewer').expect(201)

    const { knownAt, occurredAt, recordedAt } = gap
    expect(await getCsv('reviewed=true&bom=true')).toMatchObject([
      {
        kind: 'owner-gap',
        roomId: 'hall',
        knownAt,
        occurredAt,
        recordedAt,
        expected: '="0042"',
        found: 'ben',
        reviewedAt: `${first.at}\n${second.at}`,
        reviewedBy: 'all\nall for zq_reviewer',
        reviewNote: `'=Asked, "twice"\nExplained`,
      },
    ])
    expect(await getCsv('roomId=hall&kind=operator-new-to-room')).toContainEqual(
      expect.objectContaining({ actorId: 'zq_operator', newOwner: 'carla', reviewed: 'false', reviewNote: '' }),
    )

    await world.api('post', '/v1/erasures').send({ account: 'zq_reviewer', reason: 'Request 17' }).expect(202)
    expect(await getCsv('reviewed=true&ids=plain')).toMatchObject([
      { expected: '0042', reviewedBy: 'all\nall for erased:1', reviewNote: `'=Asked, "twice"\n[erased]` },
    ])
  })

  it.each([
    ['format=csv&roomId=absent', 404],
    ['format=csv&cursor=x', 400],
    ['format=csv&since=2025-03-02T00:00:00Z&until=2025-03-01T00:00:00Z', 400],
    ['bom=true', 400],
  ])('rejects %s before it sends anything', async (query, status) => {
    expect((await world.api('get', `/v1/audit/anomalies?${query}`)).status).toBe(status)
  })

  it("is logged as the person's own request if the console downloads it", async () => {
    const { headers } = await world.anonymous.post('/session').set('Origin', world.url).send({ apiKey: world.secret }).expect(200)
    for (const query of ['format=csv&routine=true', 'routine=true']) {
      await world.anonymous.get(`/v1/audit/anomalies?${query}`).set('Cookie', headers['set-cookie'][0].split(';')[0]).expect(200)
    }
    expect((await get('/v1/audit/access-log')).items[0]).toMatchObject({ filter: { format: 'csv', routine: 'true' } })
  })
})
