import { Ajv } from 'ajv'
import formats from 'ajv-formats'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { onAirEventTypes, roomEventTypes } from '#room'
import { readFeedSchemas } from '../../support/checks/feed-schemas.js'
import { createRoomSteps, vendorApiByCommand } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

interface Event extends Record<string, unknown> {
  readonly id: string
  readonly type: string
  readonly subject: string
  readonly dataschema: string
  readonly cursor: string
  readonly data: Record<string, unknown>
}

const prefix = `conform-${Date.now()}`
const roomId = `${prefix}-whole`
/** The name is unique, because other tests may share the store. */
const erasedAccount = `mia${Date.now()}`
const info = {
  maxMemberCount: 100,
  category: [1, 2],
  activityStatus: 3,
  isPublicVisible: true,
  isMessageDisabled: false,
  coverUrl: 'https://example.org/a',
}

/** Produces every event type, through commands, callbacks, reconciliation checks, and an erasure. */
const produceAllEventTypes = async (world: World): Promise<void> => {
  const steps = createRoomSteps(world)
  const sendCallback = (event: string, overrides: object) =>
    world
      .callback({
        CallbackCommand: `Live.CallbackAfter${event}`,
        Operator_Account: 'anna',
        RoomId: roomId,
        EventTime: Date.now(),
        ...overrides,
      })
      .expect(200)

  await steps
    .create(roomId, { ...info, reason: 'an evening of songs' })
    .set('Prefer', 'wait=10')
    .set('On-Behalf-Of', encodeURIComponent('Zoë'))
    .expect(200)
  await steps.update(roomId, { roomName: 'Second', notice: 'Welcome', takeSeatMode: 'ApplyToTake' })
  await steps.changeOwner(roomId, 'ben').set('Prefer', 'wait=10').expect(200)
  await sendCallback('SetMetadata', { Metadata: [{ Key: '__proto__', Value: 'b' }] })
  await sendCallback('DelMetadata', { Keys: ['__proto__'] })
  await sendCallback('ModifyAdmin', { Admin_Account: [144115216631667826n.toString(), 'carl'], opType: 'add' })
  await steps.destroy(roomId).set('Prefer', 'wait=10').expect(200)
  // The vendor rejects this command.
  await steps.changeOwner(`${prefix}-absent`, 'ben').expect(404)
  // This update gets no clear response.
  await steps.create(`${prefix}-lost`).set('Prefer', 'wait=10').expect(200)
  await steps.setFaults({ acceptThenTimeout: 1, drop: 1, commands: Object.values(vendorApiByCommand) })
  const unclearUpdate = await steps.update(`${prefix}-lost`, { roomName: 'Third' })
  // The vendor destroys a room that the ledger has never seen.
  await steps.setFaults({ drop: 1 })
  await steps.actAtVendor('create', `${prefix}-unseen`)
  for (const { body } of [unclearUpdate, await steps.destroy(`${prefix}-unseen`)]) {
    await steps.waitForOutcome(body.operationId)
  }
  // The room changes owner and is then destroyed, both without a callback.
  await steps.actAtVendor('transferOwner', `${prefix}-lost`, { newOwner: erasedAccount })
  await steps.reconcile(`${prefix}-lost`).expect(200)
  await steps.actAtVendor('dissolve', `${prefix}-lost`, { account: erasedAccount })
  await steps.reconcile(`${prefix}-lost`).expect(200)
  await steps.setFaults()
  // An erasure waits for a missing destroy callback.
  await sendCallback('DestroyRoom', { RoomId: `${prefix}-lost`, EventType: 'DestroyByUser' })
  await world.api('post', '/v1/erasures').send({ account: erasedAccount, reason: 'asked for' }).expect(202)
}

describe('the events in the feed', () => {
  let world: World
  let events: readonly Event[]
  beforeAll(async () => {
    world = await createWorld({ CONFIRMATION_TIMEOUT_MS: '300', LIVE_TIMEOUT_MS: '2000' })
    const { cursor } = (await world.api('get', '/v1/events?after=now')).body
    await produceAllEventTypes(world)
    const readEvents = async () => {
      const { body } = await world.api('get', `/v1/events?after=${cursor}&limit=500`).expect(200)
      return (body.events as Event[]).filter(({ subject }) => subject.startsWith(prefix))
    }
    events = await eventually(readEvents, (feedEvents) =>
      roomEventTypes.every((type) => feedEvents.some((event) => event.type === `room-ledger.${type}`)),
    )
  })
  afterAll(() => world.close())

  it('match docs/asyncapi.yaml in both envelope and data, for every event type', async () => {
    const getValidator = await readFeedSchemas()

    for (const event of events) {
      const validate = getValidator(`${event.type.replace('room-ledger.', '')}Event`)
      expect([event, validate(event), validate.errors]).toEqual([event, true, null])
      // The schema rejects unknown fields, both in the envelope and in the data.
      expect(validate({ ...event, stranger: 1 })).toBe(false)
      expect(validate({ ...event, data: { ...event.data, stranger: 1 } })).toBe(false)
    }
  })

  it('match the schema at their dataschema URL, which needs no credential', async () => {
    const ajv = new Ajv()
    for (const event of events) {
      const { status, headers, text } = await world.anonymous.get(new URL(event.dataschema).pathname).buffer(true)
      expect([status, headers['content-type']]).toEqual([200, 'application/schema+json; charset=utf-8'])
      const schema = JSON.parse(text) as { readonly $id: string }
      expect(schema.$id).toBe(event.dataschema)
      expect(ajv.validate(ajv.getSchema(schema.$id)?.schema ?? schema, event.data)).toBe(true)
    }
  })

  it('follow the JSON format of CloudEvents 1.0', () => {
    const text = { type: 'string', minLength: 1 }
    const validate = formats.default(new Ajv({ allowUnionTypes: true })).compile({
      type: 'object',
      required: ['specversion', 'id', 'source', 'type'],
      properties: {
        specversion: { const: '1.0' },
        id: text,
        source: { ...text, format: 'uri-reference' },
        type: text,
        subject: text,
        time: { ...text, format: 'date-time' },
        datacontenttype: text,
        dataschema: { ...text, format: 'uri' },
        data: {},
      },
      additionalProperties: { anyOf: [{ type: ['string', 'boolean'] }, { type: 'integer', format: 'int32' }] },
    })
    for (const event of events) {
      expect([validate(event), validate.errors]).toEqual([true, null])
      expect(Object.keys(event).filter((name) => !/^[a-z\d]{1,20}$/.test(name))).toEqual([])
    }
  })

  it('include CloudEvents attributes for the actor, the time, the broadcast number, and the operation', () => {
    const findEvent = (type: string) => events.find((event) => event.type === `room-ledger.${type}` && event.subject === roomId)!
    const { data: requestData, ...request } = findEvent('RoomCreationRequested')
    const common = {
      specversion: '1.0',
      source: '/sdk-apps/1400000000',
      subject: roomId,
      partitionkey: roomId,
      datacontenttype: 'application/json',
      operationid: requestData['operationId'],
      correlationid: requestData['operationId'],
    }
    expect(request).toMatchObject({
      ...common,
      dataschema: `${world.url}/schemas/RoomCreationRequested/1`,
      revision: 0,
      origin: 'command',
      timesource: 'received',
      authtype: 'api_key',
      authid: 'all',
      time: request['recordedtime'],
    })
    expect(requestData['requestedBy']).toEqual({ kind: 'apiKey', id: 'all', onBehalfOf: 'Zoë' })
    expect(Object.keys(request)).not.toContain('life')

    expect(findEvent('RequestAccepted')).toMatchObject({ ...common, authtype: 'system', authid: 'room-ledger', causationid: request.id })
    expect(findEvent('RoomCreated')).toMatchObject({
      ...common,
      origin: 'callback',
      life: 1,
      authtype: 'api_key',
      authid: 'administrator',
      causationid: request.id,
      attribution: 'unique',
    })
    const { operationid, causationid, attribution, ...externalEvent } = findEvent('RoomAdminsChanged')
    expect([operationid, causationid, attribution]).toEqual([undefined, undefined, undefined])
    expect(externalEvent).toMatchObject({
      life: 1,
      authtype: 'app_user',
      authid: 'anna',
      correlationid: externalEvent.id,
      timesource: 'eventTime',
    })
    expect(events.find(({ subject, data }) => subject === `${prefix}-unseen` && data['exists'] === false)).toMatchObject({
      life: 1,
      origin: 'reconciliation',
      timesource: 'observed',
      authtype: 'system',
    })
  })

  it('include the notbefore attribute only when detected by reconciliation', () => {
    const lostRoomEvents = events.filter(({ subject }) => subject === `${prefix}-lost`)
    const lastEventWithAnna = lostRoomEvents.findLast(({ data }) => data['owner'] === 'anna')!
    const ownerChanged = lostRoomEvents.find(
      ({ type, data }) => type === 'room-ledger.OwnerChanged' && /^erased:\d+$/.test(String(data['to'])),
    )!
    const roomDestroyed = lostRoomEvents.find(({ type }) => type === 'room-ledger.RoomDestroyed')!

    expect([ownerChanged['notbefore'], roomDestroyed['notbefore']]).toEqual([lastEventWithAnna['time'], ownerChanged['time']])
    expect(events.filter((event) => 'notbefore' in event && event['timesource'] !== 'observed')).toEqual([])
  })

  it('have a schema for each known type, but not for an unknown type or version (404)', async () => {
    for (const path of ['/schemas/Nothing/1', '/schemas/OwnerChanged/2', '/schemas/__proto__/1']) {
      const { status, body, headers } = await world.anonymous.get(path)
      expect([status, body.type, headers['content-type']]).toEqual([
        404,
        '/problems/not-found',
        expect.stringContaining('application/problem+json'),
      ])
    }
    const { body } = await world.anonymous.get('/schemas').expect(200)
    expect(body.items.map(({ type }: { type: string }) => type).toSorted()).toEqual([...roomEventTypes, ...onAirEventTypes].toSorted())
  })

  it('use PUBLIC_URL in their schema URLs, consistent with the schema list and the OpenAPI and AsyncAPI documents', async () => {
    await world.restart({ PUBLIC_URL: 'https://ledger.test/rooms/' })
    const { body: page } = await world.api('get', '/v1/events?limit=1').expect(200)
    const { body: schemas } = await world.anonymous.get('/schemas').expect(200)
    const { body: api } = await world.anonymous.get('/openapi.json').expect(200)
    const feed = parse((await world.anonymous.get('/asyncapi.yaml').buffer(true).expect(200)).text)

    expect(page.events[0].dataschema).toMatch(/^https:\/\/ledger\.test\/rooms\/schemas\//)
    expect(schemas.items[0].id).toMatch(/^https:\/\/ledger\.test\/rooms\/schemas\//)
    expect(api.servers).toEqual([{ url: 'https://ledger.test/rooms' }])
    expect(feed.servers.local).toMatchObject({ host: 'ledger.test', protocol: 'https' })
  })
})
