import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { createWorld, type World } from '../../support/service/world.js'
import { buildCreateCallback, buildMemberCallback, buildSeatsCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'

let world: World
let start: number
let roomId: string
beforeEach(async () => {
  world = await createWorld({ LIVE_RECORD_ON_AIR: 'true' })
  start = Date.now() - 30_000
  roomId = `show-${start}`
  await sendCallbacks(
    world,
    buildCreateCallback(roomId, 'anna', start),
    buildSeatsCallback(roomId, { 0: 'anna' }, start),
    buildMemberCallback(roomId, 'Leave', ['guest'], start + 3_000),
  )
})
afterEach(() => world.close())

const getFilePath = (): string => join(world.directory, 'dropped-presence.json')
const takeSeat = async (account: string, time: number) => {
  await sendCallbacks(world, buildSeatsCallback(roomId, { 1: account }, time))
  return (await world.api('get', `/v1/broadcasts?roomId=${roomId}`).expect(200)).body.items[0].onAirWarnings
}

it('has no warning if the departure was still buffered', async () => {
  expect(await takeSeat('guest', start + 1_000)).toEqual([])
})

it('warns after restarts only about a seat that the dropped departure could have ended', async () => {
  await world.restart()
  await world.restart()

  expect(readFileSync(getFilePath(), 'utf8')).toMatch(/^\[[\d,]+\]$/)
  expect(await takeSeat('guest', start + 4_000)).toEqual([])
  expect(await takeSeat('guest', start + 1_000)).toEqual(['report-missing'])
})

it('warns about any earlier seat after a crash', async () => {
  await expect.poll(() => readFileSync(getFilePath(), 'utf8')).toBe('null')
  await world.restart({}, () => writeFileSync(getFilePath(), 'null'))

  expect(await takeSeat('other', Date.now() + 1_000)).toEqual([])
  expect(await takeSeat('guest', start + 1_000)).toEqual(['report-missing'])
})

it('warns if the seat callback comes after the departure has expired', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 61_000 })
  onTestFinished(() => void vi.useRealTimers())

  expect(await takeSeat('guest', start + 1_000)).toEqual(['report-missing'])
})
