import { describe, expect, it } from 'vitest'
import { decideVendorEvent, foldRoom } from '../../src/index.js'
import { accepted, append, at, created, requested, updated } from '../support/fixtures.js'

const withUpdates = (...updates: object[]) =>
  foldRoom([
    created('anna', { roomName: 'a' }).at(0),
    ...updates.flatMap((parameters, index) => [
      requested('RoomUpdateRequested', `op${index + 1}`, parameters, 20_000 + index * 1_000),
      accepted(`op${index + 1}`, 20_200 + index * 1_000),
    ]),
  ])

/** Receives the admin account's update callbacks in the given order, and returns the operation that each is linked to. */
const findLinks = (room, callbacks: [number, object][]) => {
  let state = room
  return callbacks.map(([ms, info]) => {
    const { type, data } = updated(info)
    const events = decideVendorEvent(state, {
      id: `callback ${ms}`,
      fact: { type, data },
      occurredAt: at(ms),
      source: 'callback',
      actor: { kind: 'account', id: 'administrator' },
      ours: true,
    })
    state = append(state, events, 30_000)
    return events[0].metadata.operationId
  })
}

describe('update callbacks that overtake each other', () => {
  it('each go to the update whose call was in progress', () => {
    const room = withUpdates({ roomName: 'b' }, { coverUrl: 'c' }, { backgroundUrl: 'd' })
    const links = findLinks(room, [
      [22_100, { roomName: 'b', coverUrl: 'c', backgroundUrl: 'd' }],
      [21_100, { roomName: 'b', coverUrl: 'c' }],
    ])
    expect(links).toEqual(['op3', 'op2'])
  })

  it("link a confirmed operation's own callback, but not another program's later change", () => {
    const links = findLinks(withUpdates({ roomName: 'b' }), [
      [24_000, { roomName: 'b', coverUrl: 'd' }],
      [23_000, { roomName: 'b', coverUrl: 'c' }],
      [20_100, { roomName: 'b' }],
      [20_500, { roomName: 'b', coverUrl: 'e' }],
    ])
    expect(links).toEqual(['op1', undefined, 'op1', undefined])
  })
})
