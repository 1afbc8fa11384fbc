import { expect, it } from 'vitest'
import { buildCreateCallback, buildSeatsCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startTwoInstances } from '../../support/service/two-instances.js'

const start = Date.now() - 1_800_000
const range = `from=${start - 1000}&to=${start + 60_000}`
const countItems = ({ items }) => items.length
const getTotal = ({ total }) => total

const create = (world, id) => sendCallbacks(world, buildCreateCallback(id, id, start))
const seat = (world, id) => sendCallbacks(world, buildCreateCallback(id, id, start), buildSeatsCallback(id, { 0: id }, start + 1000))
const command = (world, id) => world.api('post', '/v1/rooms').send({ roomId: id, seatTemplate: 'VideoDynamicGrid9Seats' })
const transfer = (world, id, from = id) =>
  sendCallbacks(world, buildCreateCallback(id, id, start), {
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId: id,
    OriginalOwner_Account: from,
    CurrentOwner_Account: 'ben',
    Operator_Account: id,
    EventTime: start + 1000,
  })

/** Each write makes its list's count 1. `ID` stands for a new room, and for its owner. */
const lists = [
  [create, '/v1/rooms?roomId=ID', countItems],
  [create, '/v1/rooms?owner=ID&count=true', getTotal],
  [create, '/v1/search?q=ID', ({ rooms }) => rooms.length],
  [create, '/v1/accounts/ID/ownerships', countItems],
  [create, '/v1/broadcasts?roomId=ID&count=true', getTotal],
  [create, '/v1/broadcasts/summary?by=owner&owner=ID', countItems],
  [create, `/v1/broadcasts/series?step=day&roomId=ID&${range}`, ({ items }) => items.filter(({ started }) => started).length],
  [create, '/v1/audit/activity?person=ID', countItems],
  [create, '/v1/rooms/ID/history', countItems],
  [create, '/v1/rooms/ID/owners', countItems],
  [transfer, '/v1/owner-changes?roomId=ID&count=true', getTotal],
  [transfer, '/v1/audit/owner-changes?roomId=ID', countItems],
  [(world, id) => transfer(world, id, 'unseen'), '/v1/audit/anomalies?kind=owner-gap&roomId=ID', countItems],
  [seat, '/v1/rooms/ID/on-air', countItems],
  [command, '/v1/operations?roomId=ID&count=true', getTotal],
  [command, '/v1/rooms/ID/operations', countItems],
]

it("includes the other instance's last write in every kind of list and total", async () => {
  const { world, second } = await startTwoInstances({ LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0' })
  const stalePaths = []

  for (const [index, [write, template, count]] of lists.entries()) {
    const id = `hall${index}x`
    const path = template.replace('ID', id)
    // Fill the page cache.
    await second.api('get', path)
    await write(world, id)
    let response
    // An overloaded machine may report a lag. The first response without one must be current.
    await expect.poll(async () => (response = await second.api('get', path)).body.indexLag).toBeUndefined()
    if (response.status !== 200 || count(response.body) !== 1) {
      stalePaths.push(path)
    }
  }

  expect(stalePaths).toEqual([])
})
