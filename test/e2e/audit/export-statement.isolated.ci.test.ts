import { afterAll, beforeAll, expect, it } from 'vitest'
import { createAuditSteps } from '../../support/audit-steps.js'
import { createRoomSteps } from '../../support/room-steps.js'
import { createWorld, type World } from '../../support/world.js'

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
