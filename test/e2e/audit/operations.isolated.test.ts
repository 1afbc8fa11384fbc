import { parse } from 'csv-parse/sync'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { allScopes, writeKeysFile } from '../../support/service/keys-file.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'

let world: World
let steps: ReturnType<typeof createRoomSteps>
const staff = 'staff@example.org'
const get = async (path: string) => (await world.api('get', path).expect(200)).body
const getCsv = async (query: string, path = '/v1/audit/operations') =>
  parse((await world.api('get', `${path}?format=csv&${query}`).expect(200)).text, { columns: true, bom: true })
const confirm = async (request) => (await request.set('Prefer', 'wait=30').expect(200)).body
/** Returns the kind, owner, and title of a room's operations, oldest first. */
const listRoomValues = async (roomId: string) =>
  (await get(`/v1/rooms/${roomId}/operations?include=room`)).items.map(({ kind, owner, roomName }) => [kind, owner, roomName]).toReversed()

beforeAll(async () => {
  world = await createWorld({ RECONCILE_RATE: '0' })
  steps = createRoomSteps(world)
})
afterEach(() => steps.setFaults())
afterAll(() => world.close())

describe('commands across rooms', () => {
  const operations = {}
  beforeAll(async () => {
    operations.create = await confirm(steps.create('show', { owner: '0042', roomName: '=1+1' }))
    operations.update = await confirm(steps.update('show', { roomName: 'Second', reason: '@moderation' }).set('On-Behalf-Of', staff))
    operations.transfer = await confirm(steps.changeOwner('show', 'ben'))
    operations.destroy = await confirm(steps.destroy('show').query({ reason: 'Spam,\n"again"' }).set('On-Behalf-Of', staff))
    operations.rejected = (await steps.destroy('absent').expect(404)).body
  })

  it.each([
    ['kind=destroy-room', ['rejected', 'destroy']],
    ['kind=create-room,destroy-room,create-room', ['rejected', 'destroy', 'create']],
    ['kind=destroy-room&status=confirmed', ['destroy']],
    ['kind=destroy-room,update-room&status=requested,accepted', []],
    ['kind=destroy-room,change-owner&roomId=show', ['destroy', 'transfer']],
    [`kind=update-room&onBehalfOf=${staff}`, ['update']],
    ['kind=change-owner&requestedBy=all', ['transfer']],
    ['from={update}&to={destroy}', ['transfer', 'update']],
    ['from={update}&since={transfer}&roomId=show', ['destroy', 'transfer']],
    ['from={transfer}&since={update}&roomId=show', ['destroy', 'transfer']],
    ['to=2025-03-02&zone=Asia/Jakarta', []],
  ])('filters, counts, pages, and downloads with "%s"', async (template, names) => {
    const query = template.replaceAll(/\{(\w+)\}/g, (_, name) => operations[name].requestedAt)
    const expectedIds = names.map((name) => operations[name].operationId)
    const listedIds = []
    for (let cursor = ''; cursor !== null;) {
      const page = await get(`/v1/audit/operations?limit=1&count=true&${query}${cursor && `&cursor=${cursor}`}`)
      expect(page.total).toBe(names.length)
      listedIds.push(...page.items.map(({ operationId }) => operationId))
      cursor = page.nextCursor
    }
    expect(listedIds).toEqual(expectedIds)
    expect(await get(`/v1/operations?${query}`)).toEqual(await get(`/v1/audit/operations?${query}`))
    expect((await getCsv(`limit=1&${query}`)).map(({ operationId }) => operationId)).toEqual(expectedIds)
  })

  it("applies the filters to a room's own list", async () => {
    const query = `kind=destroy-room,create-room&from=${operations.update.requestedAt}`
    expect((await get(`/v1/rooms/show/operations?${query}`)).items).toEqual([operations.destroy])
    expect(await getCsv(query, '/v1/rooms/show/operations')).toMatchObject([{ operationId: operations.destroy.operationId }])
  })

  it('writes the room, the person, the requested values, and the result to CSV, and guards against formulas', async () => {
    expect(await getCsv('bom=true')).toMatchObject([
      {
        roomId: 'absent',
        owner: '',
        status: 'rejected',
        doubtful: 'false',
        vendorErrorCode: '100004',
        vendorErrorInfo: expect.stringMatching(/./),
      },
      {
        roomName: 'Second',
        owner: 'ben',
        kind: 'destroy-room',
        requestedBy: 'all',
        onBehalfOf: staff,
        reason: 'Spam,\n"again"',
        parameters: '',
      },
      { owner: '="0042"', parameters: '{"newOwner":"ben"}', vendorErrorCode: '0', confirmationSource: 'callback' },
      { roomName: "'=1+1", reason: "'@moderation", parameters: '{"roomName":"Second"}' },
      { requestedAt: operations.create.requestedAt, roomName: '', owner: '' },
    ])
    expect(await getCsv('kind=change-owner&ids=plain')).toMatchObject([{ owner: '0042' }])
  })

  it('names the file after its period', async () => {
    const { headers } = await world.reader('get', '/v1/operations?format=csv&from=2025-03-01&to=2025-04-01&zone=Asia/Jakarta').expect(200)
    expect(headers['content-disposition']).toContain('operations_from-2025-03-01_to-2025-04-01_Asia-Jakarta.csv')
  })

  it.each(['kind=destroy', 'kind=', 'include=owner', 'from=2025-03-02&to=2025-03-01', 'zone=CST', 'bom=true', 'cursor=x&format=csv'])(
    'rejects %s',
    async (query) => {
      for (const path of ['/v1/operations', '/v1/audit/operations', '/v1/rooms/show/operations']) {
        expect((await world.api('get', `${path}?${query}`)).status).toBe(400)
      }
    },
  )

  it('logs only the audit route', async () => {
    await getCsv('kind=destroy-room')
    await getCsv('kind=update-room', '/v1/operations')
    expect((await get('/v1/audit/access-log')).items[0]).toMatchObject({
      call: 'GET /v1/audit/operations',
      filter: { kind: 'destroy-room', format: 'csv' },
    })
  })
})

describe('the room before a command', () => {
  it('is that of the same broadcast if the room ID is reused', async () => {
    await confirm(steps.create('hall'))
    await steps.create('hall', { owner: 'rival' }).expect(409)
    await confirm(steps.update('hall', { roomName: 'Second' }))
    await confirm(steps.changeOwner('hall', 'ben'))
    await confirm(steps.destroy('hall'))
    await confirm(steps.create('hall', { owner: 'carla', roomName: 'Third' }))
    await confirm(steps.destroy('hall'))

    expect(await listRoomValues('hall')).toEqual([
      ['create-room', null, null],
      ['create-room', 'anna', 'First'],
      ['update-room', 'anna', 'First'],
      ['change-owner', 'anna', 'Second'],
      ['destroy-room', 'ben', 'Second'],
      ['create-room', null, null],
      ['destroy-room', 'carla', 'Third'],
    ])
    expect((await get('/v1/rooms/hall/operations')).items[0]).not.toHaveProperty('owner')
  })

  it('is null if the room was created later, also within the same second', async () => {
    await steps.destroy('early').expect(404)
    await confirm(steps.create('early'))
    expect((await listRoomValues('early'))[0]).toEqual(['destroy-room', null, null])
  })

  it('is null after a lost transfer, until its callback arrives', async () => {
    await confirm(steps.create('lossy'))
    await steps.setFaults({ callbacks: { drop: 1 } })
    await steps.actAtVendor('transferOwner', 'lossy', { newOwner: 'ben' })
    const transferredAt = Date.now()
    await steps.setFaults()
    await confirm(steps.update('lossy', { roomName: 'Second' }))
    await confirm(steps.destroy('lossy'))
    expect((await listRoomValues('lossy')).at(-1)).toEqual(['destroy-room', null, 'Second'])

    const transfer = { RoomId: 'lossy', OriginalOwner_Account: 'anna', CurrentOwner_Account: 'ben', Operator_Account: 'anna' }
    await world.callback({ CallbackCommand: 'Live.CallbackAfterChangeOwner', EventTime: transferredAt, ...transfer }).expect(200)
    expect((await listRoomValues('lossy')).at(-1)).toEqual(['destroy-room', 'ben', 'Second'])
  })

  it('names the host of a doubtful destroy, and marks no other operation', async () => {
    await confirm(steps.create('unclear'))
    await steps.setFaults({ http502: 1 })
    const { body: operation } = await steps.destroy('unclear').expect(202)
    await steps.actAtVendor('dissolve', 'unclear')
    await steps.setFaults()

    expect(await steps.waitForOutcome(operation.operationId)).toMatchObject({ status: 'confirmed', doubtful: true })
    expect((await get('/v1/operations?include=room')).items.filter((item) => 'doubtful' in item)).toMatchObject([
      { roomId: 'unclear', owner: 'anna', roomName: 'First' },
    ])
    expect(await getCsv('roomId=unclear')).toMatchObject([{ doubtful: 'true' }, { doubtful: 'false' }])
  })

  it('stores a search for a requester under the name that released erasers and verifiers know', async () => {
    await get('/v1/audit/operations?requestedBy=all')

    const [entry] = (await get('/v1/audit/access-log')).items
    const stored = (await world.store.events('auditAccess')).find(({ id }) => id === entry.eventId)
    expect([entry.filter, stored.data.query]).toEqual([{ requestedBy: 'all' }, { by: 'all' }])
  })

  it('follows an erasure, which also removes a search for the account from the access log', async () => {
    const account = 'zq_leaver'
    await confirm(steps.create(`live_${account}`, { owner: account, roomName: 'Private title' }))
    await confirm(steps.destroy(`live_${account}`).query({ reason: 'Fraud' }).set('On-Behalf-Of', account))
    const search = () => get(`/v1/audit/operations?include=room&roomId=live_${account}&requestedBy=${account}&onBehalfOf=${account}`)
    await search()
    const { body: erasure } = await world.api('post', '/v1/erasures').send({ account, reason: 'Request 17' }).expect(202)
    await search()

    expect(await getCsv('roomId=live_erased:1')).toMatchObject([
      { owner: 'erased:1', roomName: '', onBehalfOf: 'erased:1', reason: '[erased]' },
      { parameters: expect.stringContaining('"roomName":"[erased]"') },
    ])
    expect(JSON.stringify(await get('/v1/audit/access-log'))).not.toContain(account)
    await eventually(
      () => get(`/v1/erasures/${erasure.erasureId}`),
      ({ status }) => status === 'done',
    )
    expect(findFilesContaining(world.directory, account)).toEqual([])
  })
})

it('needs only audit:read for the audit route', async () => {
  await world.restart({ API_KEYS_FILE: await writeKeysFile(world.directory, { auditor: ['audit:read'], [world.secret]: allScopes }) })
  const getAsAuditor = (path: string) => world.anonymous.get(path).set('Authorization', 'Bearer auditor')
  const { text } = await getAsAuditor('/v1/audit/operations?kind=destroy-room&roomId=show&format=csv').expect(200)
  expect(text).toContain('show,Second,ben,destroy-room,confirmed')
  await getAsAuditor('/v1/operations').expect(403)
})
