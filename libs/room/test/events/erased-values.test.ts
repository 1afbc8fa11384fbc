import { describe, expect, it } from 'vitest'
import { matchesErasedValue } from '../../src/index.js'
import { created, observed, ownerChanged, requested, updated } from '../support/fixtures.js'
import { decideCheck, given } from '../support/given-when-then.js'

it.each([
  ['erased:7 and erased%3A8!', 'ann and b%C3%A9!', true],
  ['https://erased-7.example/a', 'https://ann.example/a', true],
  ['{"host":"erased:7","url":"é/erased:7"}', String.raw`{"host":42,"url":"\u00e9\/42"}`, true],
  [{ entries: { 'erased:7_score': null } }, { entries: { ann_score: '3' } }, true],
  ['live_erased:7', 'live_', false],
  ['erased:7 and erased:8', 'ann or ben', false],
  [{ admins: ['erased:7'] }, { admins: ['ann', 'ben'] }, false],
  [{ seats: [{ account: null }] }, { seats: [{ account: 'ben' }] }, false],
])('compares the erased value %j with %j: %s', (stored, reported, isMatch) => {
  expect(matchesErasedValue(stored, reported)).toBe(isMatch)
})

describe('a reconciliation check of a room whose text an erasure changed', () => {
  const erasedInfo = { roomName: 'duet with erased:1', notice: null }
  const info = { roomName: 'duet with annabelle', notice: 'Follow annabelle' }
  const room = given(created('ben', erasedInfo).at(0))

  it('does not count the text as a difference', () => {
    room.when(decideCheck({ owner: 'ben', info })).records()
  })

  it('does not store the text with another change', () => {
    room.when(decideCheck({ owner: 'cy', info })).records(ownerChanged('ben', 'cy'), observed(true, 'cy', erasedInfo))
  })

  it.each([
    ['differs in another part', 'solo', []],
    ['a command requested', 'duet with cy', [requested('RoomUpdateRequested', 'op', { roomName: 'duet with cy' }, 1)]],
  ])('records text that %s', (_, roomName, events) => {
    room
      .and(...events)
      .when(decideCheck({ info: { roomName } }))
      .records(updated({ roomName }), observed(true, undefined, { roomName }))
  })
})
