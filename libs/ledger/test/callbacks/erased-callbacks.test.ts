import { randomUUID } from 'node:crypto'
import { expect, it } from 'vitest'
import { createCallbackReader } from '#live-engine'
import { createNonRoomEvent } from '#store'
import { createMemoryStore } from '../../../store/test/memory-store.js'
import { createErasedCallbackFinder } from '../../src/callbacks/erased-callbacks.js'

const now = '2026-03-26T18:00:00.000Z'
const command = 'Live.CallbackAfterCreateRoom'
const eventTime = 1774546156000
const readCallback = createCallbackReader({ sdkAppId: 1, adminAccount: 'administrator', isPlausible: () => true })

const parseCreate = (RoomId: string, EventTime: number) => {
  const body = JSON.stringify({ CallbackCommand: command, RoomInfo: { RoomId, Owner_Account: 'ann' }, EventTime })
  return readCallback({ command, receivedFrom: 'import', body }, now)
}

it('recognizes an erased callback even if it was stored in the quarantine', async () => {
  const store = createMemoryStore()
  const callback = { command, body: '', roomId: 'live_erased:1', eventTime: String(eventTime) }
  const metadata = { schema: 1, recordedAt: now, source: 'callback', callback, erasure: { id: 'e1' } }
  const quarantined = { id: randomUUID(), type: 'CallbackQuarantined', data: { command, why: 'access denied' }, metadata }
  await store.append(`callbackQuarantine-${command}`, [quarantined], 'any')
  await store.append('erasures', [createNonRoomEvent('ErasureRequested', { erasureId: 'e1' }, now)], 'any')

  const callbacks = [parseCreate('live_ann', eventTime), parseCreate('live_ann', eventTime + 1), parseCreate('stage', eventTime)]
  expect(callbacks.map(({ kind }) => kind)).toEqual(['fact', 'fact', 'fact'])
  expect(callbacks.filter(await createErasedCallbackFinder(store)())).toEqual([callbacks[0]])
})
