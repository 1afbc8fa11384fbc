import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readCodeBlock } from '../../support/programs/documented-programs.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'

let world: World
let steps: ReturnType<typeof createRoomSteps>
let ownAdmin: string
const list = async (path: string) => (await world.api('get', path).expect(200)).body.items
const act = (action: string, roomId: string, account: string, more = {}) =>
  steps.actAtVendor(action, roomId, { account, wait: true, ...more })
const readCounter = async () => Number(/^room_ledger_outside_actions_total.* (\d+)$/m.exec((await world.api('get', '/metrics')).text)[1])
const listOutsideActions = async () =>
  (await list('/v1/audit/anomalies?kind=outside-action')).map(({ roomId, actor, owner }) => `${roomId} ${actor.id} ${owner}`).toSorted()

const transferAs = (operator: string, roomId: string, from: string, to: string) =>
  world
    .callback({
      CallbackCommand: 'Live.CallbackAfterChangeOwner',
      Operator_Account: operator,
      RoomId: roomId,
      OriginalOwner_Account: from,
      CurrentOwner_Account: to,
      EventTime: Date.now(),
    })
    .expect(200)

beforeAll(async () => {
  world = await createWorld({ RECONCILE_RATE: '0', TRUSTED_OPERATORS: 'shop-backend' })
  steps = createRoomSteps(world)
  for (const roomId of ['handed', 'commanded', 'hijacked', 'leaked', 'trusted', 'ended', 'seized', 'returned', 'for-host', 'agreed']) {
    await act('create', roomId, 'ann')
  }
  await act('transferOwner', 'handed', 'ann', { newOwner: 'bob' })
  await act('dissolve', 'handed', 'bob')
  await steps.changeOwner('commanded', 'bob').set('Prefer', 'wait=30').expect(200)
  ownAdmin = (await steps.getOwners('commanded')).items[1].actor.id
  await transferAs('mallory', 'hijacked', 'ann', 'eve')
  await transferAs('mallory', 'hijacked', 'eve', 'zed')
  await transferAs(ownAdmin, 'leaked', 'ann', 'eve')
  await transferAs('shop-backend', 'trusted', 'ann', 'bob')
  await act('takeDown', 'ended', 'mallory')

  await steps.changeOwner('seized', 'mod1').set('Prefer', 'wait=30').expect(200)
  await act('dissolve', 'seized', 'mod1')
  await steps.changeOwner('returned', 'mod1').set('Prefer', 'wait=30').expect(200)
  await steps.changeOwner('returned', 'ann').set('Prefer', 'wait=30').expect(200)
  await act('dissolve', 'returned', 'ann')
  await steps.destroy('for-host').set('On-Behalf-Of', 'ann').set('Prefer', 'wait=30').expect(200)
  await steps.changeOwner('agreed', 'bob').set('On-Behalf-Of', 'ann').set('Prefer', 'wait=30').expect(200)
  await act('dissolve', 'agreed', 'bob')
})
afterAll(() => world.close())

const readReport = async (query: string): Promise<string> => {
  const response = await fetch(`${world.url}/v1/audit/evidence?${query}`, { headers: { Authorization: `Bearer ${world.secret}` } })
  const file = join(world.directory, 'evidence.zip')
  writeFileSync(file, await response.bytes())
  return (await createAuditSteps(world).run(['verify', file])).stdout
}

describe('the initiator of an owner change', () => {
  it('is in the trail, and filters the list and its file', async () => {
    expect((await steps.getOwners('handed')).items.map(({ initiator }) => initiator)).toEqual([undefined, 'owner'])
    const changes = await list('/v1/owner-changes?initiator=other,owner&order=asc')
    const { text } = await world.api('get', '/v1/audit/owner-changes?initiator=other,owner&order=asc&format=csv')

    for (const rows of [changes, parse(text, { columns: true, bom: true })]) {
      expect(rows.map(({ roomId, initiator }) => `${roomId} ${initiator}`)).toEqual([
        'handed owner',
        'hijacked other',
        'hijacked other',
        'leaked other',
        'trusted other',
      ])
    }
    expect(await list('/v1/owner-changes?initiator=command&account=bob')).toHaveLength(2)
  })

  it("is in the verifier's report", async () => {
    expect(await readReport('roomId=leaked')).toContain('Neither the previous owner nor a command')
    expect(await readReport('roomId=commanded')).not.toContain('Neither the previous owner nor a command')
  })
})

describe('a takedown', () => {
  it("is an ending in the host's place, in the list and in the verifier's report", async () => {
    const items = await list('/v1/audit/broadcasts?takedown=true&owner=ann&sort=endedAt')

    expect(items.map(({ roomId, ending }) => [roomId, ending.kind, ending.afterTakeover])).toEqual([
      ['ended', 'other', undefined],
      ['seized', 'owner', true],
    ])
    expect(await readReport('account=ann')).toMatch(/Takedowns: 2\n[^]*By a command: 0\.\s+By\s+another\s+account:\s+1\./)
  })

  it('is not listed for the account that ended it', async () => {
    expect(await list('/v1/broadcasts?takedown=true&owner=mod1')).toEqual([])
    expect(await list('/v1/broadcasts/summary?takedown=true&owner=mod1')).toEqual([])
    expect(await list('/v1/broadcasts?takedown=true&owner=mod1&owner=ann&roomId=seized')).toHaveLength(1)
    expect(await readReport('account=mod1')).toContain('Takedowns: 0')
  })
})

describe('an outside action', () => {
  const expected = () => ['ended mallory ann', 'hijacked mallory ann', 'hijacked mallory eve', `leaked ${ownAdmin} ann`]

  it('is an anomaly and is counted each time, unless its account is trusted', async () => {
    expect(await listOutsideActions()).toEqual(expected())
    expect((await world.api('get', '/v1/audit/anomalies')).body.total['outside-action']).toBe(4)
    expect(await list('/v1/audit/anomalies?kind=outside-action&roomId=trusted&lateMs=5')).toEqual([])
    expect(await readCounter()).toBe(4)
  })

  it("is found in the feed by the guide's test", async () => {
    const source = await readCodeBlock('docs/how-to/respond-to-an-outside-action.md', '// outside-actions.mjs')
    const { isOutsideAction } = await import(`data:text/javascript,${encodeURIComponent(source)}`)

    const { events } = (await world.api('get', '/v1/events?limit=500')).body

    expect(events.filter(isOutsideAction).map(({ subject }) => subject)).toEqual(['hijacked', 'hijacked', 'leaked', 'ended'])
  })

  it('is listed once its account is no longer trusted, without an alert', async () => {
    const count = await readCounter()
    await world.restart({ TRUSTED_OPERATORS: '' })

    await eventually(async () => (await listOutsideActions()).includes('trusted shop-backend ann'))
    expect(await readCounter()).toBeLessThanOrEqual(count)
  })
})
