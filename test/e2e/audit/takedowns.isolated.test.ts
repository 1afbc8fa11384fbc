import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createWorld, eventually, type World } from '../../support/service/world.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { host, moderator, playTakedowns, takedowns } from '../../support/steps/takedown-steps.js'

let world: World
const get = async (path: string) => (await world.api('get', path).expect(200)).body
const list = async (path: string) => (await get(path)).items
const takedownFilter = `owner=${host}&takedown=true&sort=endedAt`

beforeAll(async () => {
  world = await createWorld({ RECONCILE_RATE: '0' })
  await playTakedowns(world)
})
afterAll(() => world.close())

const verifyEvidence = async (query: string): Promise<string> => {
  const response = await fetch(`${world.url}/v1/audit/evidence?${query}`, { headers: { Authorization: `Bearer ${world.secret}` } })
  const file = join(world.directory, 'evidence.zip')
  writeFileSync(file, await response.bytes())
  const { code, stdout } = await createAuditSteps(world).run(['verify', file])
  expect(code).toBe(0)
  return stdout.replaceAll(/ {2,}/g, '|')
}

describe('the list of broadcasts', () => {
  it.each(['/v1/broadcasts?include=requester&', '/v1/audit/broadcasts?'])(
    "has every takedown of a host's rooms in one request to %s",
    async (path) => {
      const items = await list(path + takedownFilter)

      expect(items.map(({ roomId, ending }) => [roomId, ending.kind, ending.reason])).toEqual(takedowns)
      expect(items.map(({ ending }) => [ending.requestedBy?.onBehalfOf ?? ending.actor.id, ending.attribution])).toEqual([
        [moderator, 'unique'],
        [moderator, 'unique'],
        ['other-program', undefined],
        [moderator, 'ambiguous'],
      ])
    },
  )

  it.each(['json', 'csv'])('names no staff and no reason to a dashboard, in %s', async (format) => {
    const { text } = await world.api('get', `/v1/broadcasts?${takedownFilter}&format=${format}`).expect(200)

    expect(text).toContain('by-program')
    expect(text).not.toMatch(/mod@example|Gambling|Ticket|other-program/)
  })

  it('selects one broadcast of a room, and orders by the end', async () => {
    expect(await list('/v1/broadcasts?roomId=by-host&life=2')).toMatchObject([{ life: 2, owners: [{ account: 'bystander' }] }])
    const latestFirst = await list('/v1/broadcasts?takedown=true&sort=-endedAt&limit=2')
    expect(latestFirst.map(({ roomId }) => roomId)).toEqual(['by-host', 'unreported'])
  })

  it('warns each owner of a broadcast that changed hands', async () => {
    const rows = await list('/v1/broadcasts/summary?by=owner&sort=key')
    expect(rows.filter((row) => row.withSeveralOwners === 1).map(({ key }) => key)).toEqual([host, 'staff'])
  })

  it('tells the other endings apart', async () => {
    const items = await list(`/v1/broadcasts?owner=${host}&ending=owner,system,unknown&sort=startedAt`)
    expect(items.map(({ roomId, ending }) => [roomId, ending.kind])).toEqual([
      ['by-host', 'owner'],
      ['idle', 'system'],
      ['vanished', 'unknown'],
    ])
    expect(await list('/v1/broadcasts?status=live')).toMatchObject([{ roomId: 'live', ending: null, category: [2] }])
  })

  it('has the requester and the reason in its file', async () => {
    const { text } = await world.api('get', `/v1/audit/broadcasts?${takedownFilter}&format=csv`).expect(200)
    expect(parse(text, { columns: true, bom: true })[0]).toMatchObject({
      ending: 'command',
      onBehalfOf: moderator,
      reason: 'Gambling',
      category: '1; 2',
    })
  })

  it('selects by the end, which belongs to the earlier period', async () => {
    const [first, second] = await list(`/v1/broadcasts?${takedownFilter}`)
    const items = await list(`/v1/broadcasts?endedFrom=${first.endedAt}&endedTo=${second.endedAt}`)
    expect(items.map(({ roomId }) => roomId)).toEqual(['seized'])
  })

  it("adds up to one host's totals", async () => {
    const range = `owner=${host}&from=2020-01-01&to=${(await list('/v1/broadcasts?roomId=vanished'))[0].endedWithin.by}`
    const rows = await list(`/v1/broadcasts?${range}`)
    const [totals] = await list(`/v1/broadcasts/summary?${range}`)

    expect(rows.reduce((sum, { ownerSeconds }) => sum + ownerSeconds, 0)).toBeCloseTo(totals.seconds, 6)
    expect(rows.filter((row) => row.ownerHasTotals && !row.statistics)).toHaveLength(totals.withoutStatistics)
    expect(rows.filter((row) => row.ownerSeconds < row.secondsInRange).map(({ roomId }) => roomId)).toEqual(['seized'])
  })

  it.each([
    ['/v1/broadcasts?ending=takedown', /owner, command, other, system, unknown/],
    ['/v1/broadcasts?cause=DestroyByUsr', /DestroyByUser, DestroyBySystem, Superseded/],
    ['/v1/broadcasts?life=1&format=csv', /requires roomId/],
    ['/v1/owner-changes?initiator=outsider', /owner, command, other, system, unknown/],
    ['/v1/broadcasts/summary?by=cause', /ending, category/],
    ['/v1/broadcasts?endedFrom=2026-02-01&endedTo=2026-01-01', /later than endedFrom/],
  ])('rejects %s', async (path, message) => {
    expect((await world.api('get', path).expect(400)).text).toMatch(message)
  })
})

describe('a dashboard', () => {
  const count = async (query: string) =>
    (await list(`/v1/broadcasts/summary?${query}&sort=key`)).map(({ key, broadcasts }) => [key, broadcasts])

  it('counts broadcasts by their ending', async () => {
    expect(await count('by=ending')).toEqual([
      [null, 1],
      ['command', 4],
      ['other', 1],
      ['owner', 1],
      ['system', 1],
      ['unknown', 1],
    ])
    expect(await count(`by=ending&owner=${host}&ending=command&status=ended`)).toEqual([['command', 3]])
  })

  it('counts a broadcast in each of its categories', async () => {
    expect(await count('by=category')).toEqual([
      ['1', 8],
      ['2', 2],
    ])
    expect(await count('by=category&status=live')).toEqual([['2', 1]])
  })

  it.each([
    ['', 1],
    [`&owner=${host}&owner=staff`, 1],
    ['&owner=bystander', 0],
    ['&roomId=seized&roomId=idle', 1],
    ['&roomId=idle&owner=staff', 0],
  ])('gets the owner changes of each step (%s)', async (filter, expected) => {
    const [{ at }] = await list('/v1/owner-changes')
    const items = await list(`/v1/broadcasts/series?step=minute&from=${Date.parse(at) - 120_000}&to=${Date.parse(at) + 1}${filter}`)
    expect(items.map(({ ownerChanges }) => ownerChanges)).toEqual([0, 0, expected])
  })

  it.each([
    ['week', 'Asia/Shanghai', '2026-11-25', '2026-12-10', ['2026-11-24T16', '2026-11-29T16', '2026-12-06T16']],
    ['month', 'Europe/Berlin', '2026-01-31', '2026-04-02', ['2026-01-30T23', '2026-01-31T23', '2026-02-28T23', '2026-03-31T22']],
  ])('begins each %s in %s', async (step, zone, from, to, starts) => {
    const items = await list(`/v1/broadcasts/series?${new URLSearchParams({ step, zone, from, to })}`)
    expect(items.map(({ start }) => start)).toEqual(starts.map((hour) => `${hour}:00:00.000Z`))
  })
})

describe('the evidence about an account', () => {
  it('lists its takedowns, and discloses no other broadcast', async () => {
    const report = await verifyEvidence(`account=${host}`)

    expect(report).toContain(`Only the broadcasts that this account owned: ${host}`)
    expect(/Takedowns: 4\n[^]*?Remarks\n([^]*?)\n\n/.exec(report)[1].split('\n')).toEqual([
      expect.stringContaining(`|by-moderator|${host}|Credential all for ${moderator}|Reason: "Gambling" Ended by a command.`),
      expect.stringContaining(`|seized|staff|Credential all for ${moderator}|Reason: "Ticket 7"`),
      expect.stringContaining(`|by-program|${host}|other-program`),
      expect.stringContaining(`|Probably credential all for ${moderator}|No callback reported this end. Reason: "Spam"`),
    ])
    expect(report).toContain(`|seized|${host}|staff|`)
    expect(report).not.toMatch(/bystander|Unrelated/)
  })

  it('says that an account without broadcasts had no takedown', async () => {
    expect(await verifyEvidence('account=nobody')).toContain('Takedowns: 0')
  })
})

describe('a takedown during an outage', () => {
  const open = async (roomId: string, account: string) => {
    const steps = createRoomSteps(world)
    await steps.setFaults()
    await steps.actAtVendor('create', roomId, { account })
    await eventually(async () => (await steps.getRoom(roomId)).owner === account)
    return steps
  }
  const expectFound = async (account: string, roomId: string) => {
    await eventually(async () => (await get(`/v1/rooms/${roomId}`)).pendingOperations.length === 0)
    expect(await list(`/v1/audit/broadcasts?owner=${account}&takedown=true`)).toMatchObject([{ roomId, ending: { reason: 'Fraud' } }])
    expect(await verifyEvidence(`account=${account}`)).toMatch(/Takedowns: 1\n[^]*Probably credential all\|.*Reason: "Fraud"/)
  }

  it('is found for an owner whom only a check has shown', async () => {
    const steps = await open('brief', 'brief_host')
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('transferOwner', 'brief', { account: 'brief_host', newOwner: 'successor' })
    await steps.reconcile('brief').expect(200)
    await steps.destroy('brief').query({ reason: 'Fraud' })

    await expectFound('successor', 'brief')
  })

  it('is found for a former owner without known time, who still has no row in the pay statement', async () => {
    const steps = await open('untimed', 'untimed_host')
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('transferOwner', 'untimed', { account: 'untimed_host', newOwner: 'staff_member' })
    await steps.reconcile('untimed').expect(200)
    await steps.destroy('untimed').query({ reason: 'Fraud' })

    await expectFound('untimed_host', 'untimed')
    expect(await list('/v1/broadcasts?owner=untimed_host')).toMatchObject([{ ownerSeconds: 0, ownerHasTotals: false }])
    expect(await list('/v1/broadcasts/summary?by=owner-day&owner=untimed_host')).toEqual([])
  })

  it('is found if another host reopens the room before the check', async () => {
    const steps = await open('reopened', 'first_host')
    await steps.setFaults({ drop: 1 })
    await steps.destroy('reopened').query({ reason: 'Fraud' })
    await open('reopened', 'next_host')

    await expectFound('first_host', 'reopened')
  })
})

it('forgets an erased requester in the endings and in the access log, and keeps the takedowns', async () => {
  await get(`/v1/audit/broadcasts?owner=${moderator}&ending=command`)
  const { body } = await world.api('post', '/v1/erasures').send({ account: moderator, reason: 'Request 1' }).expect(202)
  await eventually(async () => (await get(`/v1/erasures/${body.erasureId}`)).status === 'done')

  const items = await list(`/v1/audit/broadcasts?${takedownFilter}`)
  expect(items.map(({ roomId, ending }) => [roomId, ending.kind])).toEqual(takedowns.map(([roomId, kind]) => [roomId, kind]))
  expect(JSON.stringify([items, await list('/v1/audit/access-log?limit=500')])).not.toContain(moderator)
  expect(await verifyEvidence(`account=${host}`)).toContain('Takedowns: 4')
})

describe('the evidence for a period', () => {
  it.each(['account=early_host&', ''])('judges the end of a broadcast that began earlier as the list does (%s)', async (selection) => {
    const steps = createRoomSteps(world)
    const [kicked, wished, seized, lost] = ['kicked', 'wished', 'taken', 'lost'].map((name) => `${name}-${selection.length}`)
    await steps.setFaults()
    for (const roomId of [kicked, wished, seized, lost]) {
      await steps.create(roomId, { owner: 'early_host' }).set('Prefer', 'wait=10').expect(200)
    }
    await steps.changeOwner(seized, 'usurper').set('Prefer', 'wait=10').expect(200)
    const from = Date.parse((await list(`/v1/owner-changes?roomId=${seized}`))[0].at) + 1
    await eventually(async () => Date.now() > from)
    await steps.actAtVendor('takeDown', kicked, { account: 'other-program' })
    await steps.actAtVendor('dissolve', seized, { account: 'usurper' })
    await steps.destroy(wished).set('On-Behalf-Of', 'early_host').set('Prefer', 'wait=10').expect(200)
    await steps.setFaults({ drop: 1 })
    await steps.waitForOutcome((await steps.destroy(lost).query({ reason: 'Fraud' })).body.operationId)
    await eventually(async () => (await list(`/v1/audit/broadcasts?takedown=true&endedFrom=${from}`)).length === 3)

    const report = await verifyEvidence(`${selection}from=${from}`)

    expect(/Takedowns: 3\n[^]*?Remarks\n([^]*?)\n\n/.exec(report)[1].split('\n')).toEqual([
      expect.stringMatching(`\\|${kicked}\\|early_host\\|other-program\\|.*signed statement`),
      expect.stringMatching(`\\|${seized}\\|usurper\\|usurper\\|.*signed statement`),
      expect.stringMatching(`\\|${lost}\\|early_host\\|.*Reason: "Fraud"`),
    ])
  })
})

it('rejects coHosted without an owner', async () => {
  expect((await world.api('get', '/v1/broadcasts?coHosted=true').expect(400)).body.errors).toHaveProperty('coHosted')
})
