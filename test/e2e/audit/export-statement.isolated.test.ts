import { afterAll, beforeAll, expect, it } from 'vitest'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { buildCreateCallback } from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, token, type World } from '../../support/service/world.js'

let world: World
const downloadLines = async (query: string) => (await createAuditSteps(world).download(`/v1/audit/export?${query}`)).text.split('\n')
const readNotes = async (query: string) => JSON.parse((await downloadLines(query))[0]!).notes

beforeAll(async () => {
  world = await createWorld()
  await createRoomSteps(world).prepare('change-owner', 'show')
  await world.restart()
})
afterAll(() => world.close())

it('states the start of coverage and the gaps of the period in the first line', async () => {
  const { since, items } = (await world.api('get', '/v1/coverage').expect(200)).body
  const [{ from, to }] = items
  const notes = [`Coverage recorded since: ${since}`, `Coverage gap: ${from} to ${to} (not-running) after a clean stop`]
  expect(await readNotes('')).toEqual(notes)
  expect(await readNotes('roomId=show')).toEqual(notes)
  expect(await readNotes(`from=${to}`)).toEqual([notes[0]])
  expect((await createAuditSteps(world).verify()).stdout).toContain(`Coverage gap from ${from} until ${to}`)
})

it('resumes an export with the same seal after a restart has added a gap', async () => {
  const [header, row, ...rest] = await downloadLines('')
  await world.restart()
  expect(await downloadLines(`size=${JSON.parse(header!).size}&after=${JSON.parse(row!).content.id}`)).toEqual(rest)
  expect(await readNotes('')).toHaveLength(JSON.parse(header!).notes.length + 1)
})

const expectToResume = async ([header, row, ...rest]: string[]) =>
  expect(await downloadLines(`size=${JSON.parse(header!).size}&after=${JSON.parse(row!).content.id}`)).toEqual(rest)

it('resumes an export with the same seal after a gap was declared, which a new export at that size states', async () => {
  const earlier = await downloadLines('')
  await world.api('post', '/v1/coverage').send({ from: '2026-03-01T10:00:00Z', to: '2026-03-01T11:00:00Z', reason: 'Incident' }).expect(201)
  await expectToResume(earlier)

  const later = await downloadLines(`size=${JSON.parse(earlier[0]!).size}`)
  expect(later[0]).toContain('(declared)')
  await expectToResume(later)
})

it('resumes an export with the same seal after an outage was detected, or was withdrawn', async () => {
  // Only the gap before a ledger's first callback can be withdrawn. The first download gives the second one an event.
  await world.close()
  world = await createWorld()
  await downloadLines('')
  const statesOutage = async () => {
    await world.anonymous.get('/health/ready')
    return (await readNotes('')).join().includes('(not-arriving)')
  }
  const beforeOutage = await downloadLines('')
  world.sandbox.setCallback(`${world.url}/mirror`, token)
  await expect.poll(statesOutage, { interval: 500 }).toBe(true)
  await expectToResume(beforeOutage)

  const duringOutage = await downloadLines('')
  await world.callback(buildCreateCallback('mirrored', 'anna', Date.now())).expect(200)
  await expect.poll(statesOutage, { interval: 500 }).toBe(false)
  await expectToResume(duringOutage)
})
