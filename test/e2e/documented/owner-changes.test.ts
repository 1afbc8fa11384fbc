import { parse } from 'csv-parse/sync'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { scaleCaseCount } from '../../support/runner/random-cases.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const step = fc.record({
  action: fc.constantFrom('transfer', 'transfer', 'transfer', 'rename', 'destroy'),
  account: fc.constantFrom('anna', 'ben', 'carla', '0042'),
  pauseMs: fc.constantFrom(0, 300, 90_000, 90_000),
  delivery: fc.constantFrom('prompt', 'prompt', 'late', 'late', 'twice', 'lost', 'imported'),
})
const seed = fc.readConfigureGlobal().seed ?? Date.now()
const histories = await fc.sample(fc.array(step, { minLength: 8, maxLength: 24, size: 'max' }), { seed, numRuns: scaleCaseCount(300) })

/** Plays a room's history at the vendor, and returns its callbacks. */
const buildCallbacks = (RoomId: string, history: (typeof histories)[number]) => {
  let owner: string | undefined
  let EventTime = Date.UTC(2026, 2, 1)
  return history.map(({ action, account, pauseMs, delivery }, index) => {
    EventTime += pauseMs
    const previous = owner
    const build = (command: string, fields: object) => ({
      delivery,
      body: { CallbackCommand: `Live.CallbackAfter${command}`, RoomId, EventTime, Operator_Account: previous ?? account, ...fields },
    })
    if (previous === undefined) {
      owner = account
      return build('CreateRoom', { RoomInfo: { RoomId, RoomName: `Show ${index}`, Owner_Account: account } })
    }
    if (action === 'transfer') {
      owner = account
      return build('ChangeOwner', { OriginalOwner_Account: previous, CurrentOwner_Account: account })
    }
    if (action === 'rename') {
      return build('UpdateRoomInfo', { RoomInfo: { RoomId, RoomName: `Show ${index}` } })
    }
    owner = undefined
    return build('DestroyRoom', { EventType: 'DestroyByUser', RoomInfo: { RoomId, Owner_Account: previous } })
  })
}

const csvColumns = 'roomId life roomName from to link source imported actorId requestedBy onBehalfOf reason eventId'.split(' ')
const formatRow = (row): string => [Date.parse(row.at), ...csvColumns.map((column) => row[column] ?? '')].join('|')

describe(`the owner changes of random rooms with late and lost callbacks (seed ${seed})`, () => {
  let world: World
  let expected
  let expectedRows: string[]
  const listAll = async (path: string) => {
    const items = []
    for (let cursor = undefined; cursor !== null;) {
      const { body } = await world.api('get', path).query({ cursor }).expect(200)
      items.push(...body.items)
      cursor = body.nextCursor
    }
    return items
  }
  const deliver = async (callbacks: ReturnType<typeof buildCallbacks>) => {
    const select = (...kinds: string[]) => callbacks.filter(({ delivery }) => kinds.includes(delivery)).map(({ body }) => body)
    for (const body of [...select('prompt', 'twice'), ...select('late', 'twice').toReversed()]) {
      await world.callback(body).expect(200)
    }
    for (const body of select('imported')) {
      await world
        .api('post', '/v1/callbacks/import')
        .send({ lines: [JSON.stringify(body)] })
        .expect(200)
    }
  }

  beforeAll(async () => {
    world = await createWorld({ RECONCILE_RATE: '0' })
    const steps = createRoomSteps(world)
    await steps.prepare('change-owner', 'managed')
    await steps.changeOwner('managed', 'ben').send({ reason: 'T-4711' }).set('On-Behalf-Of', 'staff').set('Prefer', 'wait=10').expect(200)
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('transferOwner', 'managed', { account: 'ben', newOwner: 'carla' })
    await steps.reconcile('managed').expect(200)
    // The sandbox does not know the random rooms. A background check would end them while the lists are compared.
    await steps.setFaults({ http502: 1 })
    await Promise.all(histories.map((history, index) => deliver(buildCallbacks(`room${1000 + index}`, history))))

    const changes = []
    for (const [roomId, broadcasts] of Map.groupBy(await listAll('/v1/broadcasts?limit=500'), (broadcast) => broadcast.roomId)) {
      const trail = await listAll(`/v1/rooms/${roomId}/owners`)
      for (const { life, roomName } of broadcasts.toSorted((a, b) => a.life - b.life)) {
        const owners = trail.filter((item) => item.life === life)
        const successors = owners.slice(1).map((item, index) => (item.from === null ? { ...item, lastKnownOwner: owners[index].to } : item))
        changes.push(...successors.map((item) => ({ ...item, roomId, roomName, at: item.since ?? item.sinceWithin.by })))
      }
    }
    expected = changes.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at) || a.roomId.localeCompare(b.roomId))
    expectedRows = expected.map(({ actor, requestedBy, imported = false, ...item }) =>
      formatRow({ ...item, imported, actorId: actor.id, requestedBy: requestedBy?.id, onBehalfOf: requestedBy?.onBehalfOf }),
    )
  })
  afterAll(() => world.close())

  it("equal the union of the rooms' trails in JSON, in both orders", async () => {
    expect(new Set(expected.map(({ link }) => link))).toEqual(new Set(['first', 'continuous', 'gap', 'inferred']))
    expect(await listAll('/v1/owner-changes?order=asc&limit=17')).toEqual(expected)
    expect(await listAll('/v1/audit/owner-changes')).toEqual(expected.toReversed())
  })

  it('are the same in CSV', async () => {
    const { text } = await world.api('get', '/v1/owner-changes?order=asc&format=csv&ids=plain').expect(200)
    expect(parse(text, { columns: true }).map(formatRow)).toEqual(expectedRows)
  })

  it("are the same in the verifier's table", async () => {
    const { verify, run } = createAuditSteps(world)
    await verify()
    const { stdout } = await run(['verify', 'export.ndjson', '--key', 'public.pem', '--all-owner-changes'])
    const listed = [...stdout.matchAll(/(\S+Z) {2,}(\S+) {2,}\S.*? {2,}(\w+)/g)].map((match) => match.slice(1).join())
    expect(listed.toSorted()).toEqual(expected.map(({ at, roomId, to }) => [at, roomId, to].join()).toSorted())
  })
})
