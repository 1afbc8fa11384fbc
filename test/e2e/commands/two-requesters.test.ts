import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

let world: World
let steps: ReturnType<typeof createRoomSteps>
let roomId: string
let etag: string
const readEtag = async (): Promise<string> => (await world.api('get', `/v1/rooms/${roomId}`)).headers['etag']
const sendAs = (agent: string, request, tag = etag) => request.set('On-Behalf-Of', agent).set('If-Match', tag)

beforeAll(async () => {
  world = await createWorld({ CONFIRMATION_TIMEOUT_MS: '600000' })
  steps = createRoomSteps(world)
})
afterAll(() => world.close())
beforeEach(async () => {
  roomId = randomUUID()
  await steps.setFaults()
  await steps.prepare('change-owner', roomId)
  etag = await readEtag()
  // Without callbacks, every operation stays open.
  await steps.setFaults({ drop: 1 })
})

it('accepts only one of two simultaneous transfers with the same tag', async () => {
  const responses = await Promise.all([sendAs('mia', steps.changeOwner(roomId, 'ben')), sendAs('noah', steps.changeOwner(roomId, 'carla'))])

  const [winner, loser] = responses.toSorted((a, b) => a.status - b.status)
  expect([winner.status, loser.status]).toEqual([202, 412])
  expect(loser.body.detail).toContain('Another requester')
  expect(await steps.getVendorRoom(roomId)).toMatchObject({ owner: winner.body.parameters.newOwner })
})

const commands = {
  transfer: () => steps.changeOwner(roomId, randomUUID().slice(0, 8)),
  rename: () => steps.update(roomId, { roomName: randomUUID() }),
  resize: () => steps.update(roomId, { maxMemberCount: 50 }),
  destroy: () => steps.destroy(roomId),
}

it.each([
  ['rename', 'rename', 412],
  ['rename', 'destroy', 412],
  ['destroy', 'transfer', 412],
  ['rename', 'resize', 202],
  ['transfer', 'rename', 202],
])("while one requester's %s is open, another's %s returns %i", async (first, second, status) => {
  await commands[first]().expect(202)

  expect((await sendAs('noah', commands[second]())).status).toBe(status)
})

it("accepts one requester's commands with the same tag", async () => {
  await sendAs('mia', commands.transfer()).expect(202)

  expect((await sendAs('mia', commands.transfer())).status).toBe(202)
})

it.each([
  ['the current tag', readEtag],
  ['the current tag from a compressing proxy', async () => `W/${(await readEtag()).replace(/"$/, '-gzip"')}`],
  ['*', async () => '*'],
])('lets a requester proceed with %s', async (_, getTag) => {
  await sendAs('mia', commands.transfer()).expect(202)
  const tag = await getTag()

  expect((await sendAs('noah', commands.transfer(), tag)).status).toBe(202)
})

it('rejects a tag whose suffix shows only an earlier operation', async () => {
  await sendAs('noah', commands.rename()).expect(202)
  const earlierTag = await readEtag()
  await sendAs('mia', commands.transfer()).expect(202)

  expect((await sendAs('noah', commands.transfer(), earlierTag)).status).toBe(412)
})

it('ignores an operation that has been open for over a minute', async () => {
  vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true })
  onTestFinished(() => vi.useRealTimers())
  const later = await createWorld({ CONFIRMATION_TIMEOUT_MS: '600000' }, { now: () => Date.now() })
  onTestFinished(() => later.close())
  const laterSteps = createRoomSteps(later)
  const slowRoomId = randomUUID()
  await laterSteps.prepare('change-owner', slowRoomId)
  const tag = `"${(await laterSteps.getRoom(slowRoomId)).revision}"`
  await laterSteps.setFaults({ drop: 1 })
  const { body } = await sendAs('mia', laterSteps.changeOwner(slowRoomId, 'ben'), tag).expect(202)
  await sendAs('noah', laterSteps.changeOwner(slowRoomId, 'carla'), tag).expect(412)

  vi.setSystemTime(Date.parse(body.requestedAt) + 61_000)

  expect((await sendAs('noah', laterSteps.changeOwner(slowRoomId, 'carla'), tag)).status).toBe(202)
})
