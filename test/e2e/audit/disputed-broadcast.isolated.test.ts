import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { TextWriter, Uint8ArrayReader, ZipReader } from '@zip.js/zip.js'
import { parse } from 'csv-parse/sync'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { createWorld, type World } from '../../support/service/world.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'

let world: World

beforeAll(async () => {
  world = await createWorld({ RECONCILE_RATE: '0', LIVE_RECORD_ON_AIR: 'true' })
  const act = (action: string, account: string, more = {}) =>
    createRoomSteps(world).actAtVendor(action, 'stage', { account, wait: true, ...more })
  for (const [host, guest, coins] of [
    ['ann', 'first_guest', 4484],
    ['bob', 'second_guest', 1913],
  ] as const) {
    await act('create', host)
    await act('enter', guest)
    await act('takeSeat', guest)
    await act('sendGift', guest, { giftId: 'rose', coins })
    await act('dissolve', host)
  }
})
afterAll(() => world.close())

const readEvidence = async (query: string) => {
  const response = await fetch(`${world.url}/v1/audit/evidence?${query}`, { headers: { Authorization: `Bearer ${world.secret}` } })
  const [file, bytes] = [join(world.directory, 'evidence.zip'), await response.bytes()]
  writeFileSync(file, bytes)
  const { code, stdout } = await createAuditSteps(world).run(['verify', file])
  expect(code, stdout).toBe(0)
  const entries = await new ZipReader(new Uint8ArrayReader(bytes), { useWebWorkers: false }).getEntries()
  const text = await entries.find(({ filename }) => filename === 'export.ndjson').getData(new TextWriter())
  const seatLines = text.split('\n').filter((line) => line.includes('"type":"SeatsChanged"'))
  return {
    text,
    seated: ['first_guest', 'second_guest'].filter((guest) => seatLines.join().includes(guest)),
    report: stdout.replaceAll(/\s+/g, ' '),
  }
}

it.each([
  ['roomId=stage', ['first_guest', 'second_guest']],
  ['from=2020-01-01', ['first_guest', 'second_guest']],
  ['roomId=stage&life=1', ['first_guest']],
  ['account=bob', ['second_guest']],
  ['account=bob&roomId=stage&from=2020-01-01', ['second_guest']],
  ['roomId=stage&content=owner-changes', []],
])('has the seats of its broadcasts in the evidence for %s', async (query, seated) => {
  expect((await readEvidence(query)).seated).toEqual(seated)
})

it('explains one broadcast in its evidence and in its report, and discloses no other', async () => {
  const { text, report } = await readEvidence('roomId=stage&life=1')
  const { text: page } = await world.api('get', '/v1/audit/report?roomId=stage&life=1').expect(200)

  for (const words of [report, page]) {
    expect(words).toMatch(/Coins: 4,?484\..*They count for ann/)
    expect(words).toContain('first_guest was on air')
  }
  expect(text + page).not.toMatch(/"bob"|>bob<|second_guest/)
})

it("rejects a report whose time is in another broadcast, because it would name that one's owner", async () => {
  const { items } = (await world.api('get', '/v1/broadcasts?roomId=stage&sort=startedAt').expect(200)).body
  const requestReport = (life: number) => world.api('get', '/v1/audit/report').query({ roomId: 'stage', life, at: items[1].endedAt })

  expect((await requestReport(1).expect(400)).body.errors).toEqual({ at: ['is in broadcast 2, but life is 1'] })
  await requestReport(2).expect(200)
  await world.api('get', '/v1/audit/report').query({ roomId: 'stage', life: 2, knownAt: items[0].endedAt }).expect(400)
})

it("leaves the host's totals and ending out of a co-host's file", async () => {
  const readRow = async (owner: string) => {
    const { text } = await world.api('get', `/v1/broadcasts?owner=${owner}&coHosted=true&format=csv`).expect(200)
    return parse(text, { bom: true, columns: true })[0]
  }

  expect(await readRow('first_guest')).toMatchObject({
    roomId: 'stage',
    isCoHosted: 'true',
    giftCoins: '',
    onAir: '',
    ending: '',
    isTakedown: '',
  })
  expect(await readRow('ann')).toMatchObject({ roomId: 'stage', isCoHosted: 'false', giftCoins: '4484', ending: 'owner' })
})

it('still proves that the evidence of a room has all of its events', async () => {
  expect((await readEvidence('roomId=stage')).report).toContain("The room's revisions run from 0")
})

it('says what the file leaves out, and that an account matches nothing', async () => {
  expect((await readEvidence('content=owner-changes')).report).toContain('The file leaves out')
  expect((await readEvidence('account=Ann')).report).toContain('This account matches no broadcast')
})

it.each([
  ['evidence?life=1', 400],
  ['evidence?roomId=stage&life=3', 404],
  ['report?roomId=stage&life=3', 404],
])('rejects %s', async (path, status) => {
  await world.api('get', `/v1/audit/${path}`).expect(status)
})
