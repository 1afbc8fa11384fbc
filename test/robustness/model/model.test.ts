import { describe, expect, it } from 'vitest'
import { Model } from './model.js'

const life = { roomId: 'live_ann', startedAt: 1_000, endedAt: 2_000 }
const [original, renamed] = [life.roomId, 'live_erased:1']

const observe = ({ creates, destroys }) => {
  const callbacks = [
    { type: 'RoomCreated', time: life.startedAt, roomIds: creates },
    { type: 'RoomDestroyed', time: life.endedAt, roomIds: destroys },
  ].map((callback) => ({ ...callback, life, accounts: [], status: 'unknown' }))
  const events = callbacks.flatMap(({ type, time, roomIds }) =>
    roomIds.map((roomId) => ({ type, data: { roomId }, metadata: { source: 'callback', occurredAt: new Date(time).toISOString() } })),
  )
  new Model(callbacks, () => 3_000, true, 0).observeLog(events)
}

describe("the model's count of an erased callback", () => {
  it('allows a second copy if a late create has brought the original room ID back', () => {
    expect(() => observe({ creates: [original], destroys: [renamed, original] })).not.toThrow()
  })

  it.each([
    { creates: [], destroys: [renamed, original] },
    { creates: [renamed], destroys: [renamed, original] },
    { creates: [renamed, original], destroys: [renamed] },
    { creates: [original], destroys: [original, original] },
    { creates: [original], destroys: [renamed, renamed] },
    { creates: [original], destroys: [renamed, original, original] },
  ])('rejects creates in $creates with destroys in $destroys', (log) => {
    expect(() => observe(log)).toThrow(/is recorded \d times/)
  })
})
