import { expect, it, vi } from 'vitest'
import { createCallbackReceiver, createRoomLedger } from '#ledger'
import { createCallbackReader } from '#live-engine'
import { isPlausibleTime } from '#room'
import { buildCreateCallback, buildDestroyCallback, buildSeatsCallback } from '../../../../test/support/steps/on-air-steps.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { SeatReconciler } from '../../src/on-air/seat-reconciler.js'
import { now } from '../inbox/intake-fixture.js'

const reopenedAt = Math.floor(Date.now() / 1000) * 1000 - 3_600_000

const rename = (number: number) => ({
  CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
  RoomInfo: { RoomId: 'show', RoomName: `Title ${number}` },
  EventTime: reopenedAt + number * 1000,
})

it.each([
  { updateCount: 1, isCompacted: false },
  { updateCount: 150, isCompacted: true },
])("reports no lost callback for the previous broadcast's guest after $updateCount updates", async ({ updateCount, isCompacted }) => {
  const store = createMemoryStore()
  const ledger = createRoomLedger(store, { sdkAppId: 1, now })
  const read = createCallbackReader({ sdkAppId: 1, adminAccount: 'admin', recordOnAir: true, isPlausible: isPlausibleTime })
  const receiver = createCallbackReceiver({ store, ledger, sdkAppId: 1, now, read, recordOnAir: true })
  for (const body of [
    buildCreateCallback('show', 'anna', reopenedAt - 60_000),
    buildSeatsCallback('show', { 1: 'guest' }, reopenedAt - 800),
    buildDestroyCallback('show', reopenedAt - 400),
    buildCreateCallback('show', 'anna', reopenedAt),
    ...Array.from({ length: updateCount }, (_, index) => rename(index + 1)),
  ]) {
    expect(await receiver.receive({ body: JSON.stringify(body), receivedFrom: '::1' })).toMatchObject({ kind: 'recorded' })
  }
  const live = { getSeatList: async () => ({ outcome: 'ok', seats: [] }) }
  const reportLoss = vi.fn<() => Promise<void>>()
  const presence = { addParticipants: async () => undefined }
  const seats = new SeatReconciler({ live, backgroundLive: live, streams: receiver.onAirStreams, presence, ledger, reportLoss, now })
  const room = await ledger.loadCurrent('show')

  expect(room.snapshot !== undefined).toBe(isCompacted)
  expect(await seats.check('show', room)).toBe('unchanged')
  expect(reportLoss).not.toHaveBeenCalled()
})
