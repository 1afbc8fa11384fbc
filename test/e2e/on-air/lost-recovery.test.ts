import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  buildCreateCallback,
  buildDestroyCallback,
  buildMemberCallback,
  buildSeatsCallback,
  sendCallbacks,
} from '../../support/steps/on-air-steps.js'
import { closedAddress } from '../../support/faults/unreachable.js'
import { createWorld } from '../../support/service/world.js'

const at = (minute) => Date.parse('2026-11-10T12:00:00Z') + minute * 60_000
const change =
  (command, fields, Operator_Account = 'anna') =>
  (RoomId, EventTime) => ({ CallbackCommand: `Live.CallbackAfter${command}`, RoomId, Operator_Account, EventTime, ...fields })
const report = (cause) => (roomId, time) => buildMemberCallback(roomId, cause, ['anna'], time)
const seats = (holders) => (roomId, time) => buildSeatsCallback(roomId, holders, time)
const reopen = (roomId, time) => buildCreateCallback(roomId, 'anna', time)
const endShow = change('DestroyRoom', { EventType: 'DestroyByUser' })
const setMetadata = change('SetMetadata', { Metadata: [{ Key: 'song', Value: '1' }] })
const closeIdleRoom = change('DestroyRoom', { EventType: 'DestroyBySystem' }, '@TIM#SYSTEM')

describe('after a lost heartbeat without a recovery, a broadcast', () => {
  let world
  beforeAll(async () => {
    world = await createWorld({ LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0', LIVE_BASE_URL: `http://${closedAddress}` })
  })
  afterAll(() => world.close())

  const list = async (roomId, query = '') => (await world.reader('get', `/v1/broadcasts?roomId=${roomId}${query}`).expect(200)).body
  const readWarnings = async (roomId) => (await list(roomId)).items.flatMap(({ onAirWarnings }) => onAirWarnings)
  const play = async (steps, { isReversed = false } = {}) => {
    const roomId = crypto.randomUUID()
    const callbacks = [reopen, seats({ 0: 'anna' }), setMetadata, report('HeartbeatInterrupt'), ...steps].map((step, index) =>
      step(roomId, at(10 * index)),
    )
    for (const callback of isReversed ? callbacks.toReversed() : callbacks) {
      await sendCallbacks(world, callback)
      // Each read makes the index take the callback on its own.
      await list(roomId)
    }
    return roomId
  }

  it.each([
    ['ends the show', [endShow]],
    ['sets metadata', [setMetadata]],
    ['adds an admin', [change('ModifyAdmin', { Admin_Account: ['ben'], opType: 'add' }), closeIdleRoom]],
    ['transfers the room', [change('ChangeOwner', { OriginalOwner_Account: 'anna', CurrentOwner_Account: 'ben' })]],
    ['returns from a break', [seats({ 0: null }), seats({ 0: 'anna' })]],
    ['leaves the room', [report('Leave'), closeIdleRoom]],
  ])('has a warning if the host %s, until the recovery arrives', async (_, steps) => {
    for (const roomId of [await play(steps), await play(steps, { isReversed: true })]) {
      expect(await readWarnings(roomId)).toEqual(['report-missing'])

      await sendCallbacks(world, report('HeartbeatRecover')(roomId, at(31)))

      expect(await readWarnings(roomId)).toEqual([])
    }
  })

  it.each([
    ['the vendor frees the seat and closes the room', [seats({ 0: null }), closeIdleRoom]],
    ['an admin removes the host and ends the show', [report('Kicked'), change('DestroyRoom', { EventType: 'DestroyByUser' }, 'ben')]],
    ['the host enters again', [report('Enter'), endShow]],
    ['the host acts only in her next show', [buildDestroyCallback, reopen, setMetadata, endShow]],
    ['her next show supersedes it', [reopen, endShow]],
  ])('has no warning if %s', async (_, steps) => {
    expect(await readWarnings(await play(steps))).toEqual([])
  })

  it('reaches a client that polls with recordedSince when it gains the warning', async () => {
    const roomId = await play([])
    const since = new Date().toISOString()

    await sendCallbacks(world, setMetadata(roomId, at(50)))

    expect((await list(roomId, `&recordedSince=${since}`)).items).toMatchObject([{ onAirWarnings: ['report-missing'] }])
  })
})
