import { describe, expect, it } from 'vitest'
import {
  decideObservation,
  evolveRoom,
  foldRoom,
  readOwnerTrail,
  toOwnerTrailEntry,
  findUnreportedChanges,
  type RoomState,
} from '../src/index.js'
import { append, at, created, destroyed, buildObservation, ownerChanged } from './fixtures.js'

const previousCheck = { observedAt: at(50_000), fields: ['owner', 'roomName'] }
const createRoom = (): RoomState => foldRoom([created('ann', { roomName: 'First', notice: 'Hello' }).at(0)])
const check = (room: RoomState, response: Parameters<typeof buildObservation>[0]): RoomState =>
  append(room, decideObservation(room, buildObservation({ ...response, previousCheck }, 60_000)), 60_000)
const lowerBoundOf = ({ facts: sorted }: RoomState, type: string): string | undefined =>
  sorted.findLast((fact) => fact.type === type)?.metadata.occurredAfter

describe('a change found after an earlier reconciliation check saw no change', () => {
  it.each([
    ['RoomDestroyed', { exists: false }],
    ['OwnerChanged', { owner: 'ben' }],
    ['RoomUpdated', { info: { roomName: 'Second' } }],
  ])('uses the earlier check as the lower time bound of %s', (type, response) => {
    expect(lowerBoundOf(check(createRoom(), response), type)).toBe(at(50_000))
  })

  it('ignores the earlier check if its response did not include the field', () => {
    expect(lowerBoundOf(check(createRoom(), { info: { notice: 'Bye' } }), 'RoomUpdated')).toBe(at(0))
  })

  it('ignores the earlier check if the old value was stored after the check ran', () => {
    const room = evolveRoom(createRoom(), [ownerChanged('ann', 'cid').at(40_000, { recordedAt: at(55_000) })])
    expect(lowerBoundOf(check(room, { owner: 'ben' }), 'OwnerChanged')).toBe(at(40_000))
  })

  it('does not use the earlier check to extend an ownership that a late callback revealed', () => {
    const found = check(createRoom(), { owner: 'ben' })
    const { facts: sorted } = evolveRoom(found, [ownerChanged('ann', 'cid').at(40_000, { recordedAt: at(70_000) })])
    expect(readOwnerTrail(sorted.map(toOwnerTrailEntry)).items[1]).toMatchObject({ to: 'cid', untilWithin: { after: at(40_000) } })
  })

  it('counts the change as reported if clock skew puts its callback just before the earlier check', () => {
    const found = check(createRoom(), { exists: false })
    expect(findUnreportedChanges(found)).toHaveLength(1)
    expect(findUnreportedChanges(evolveRoom(found, [destroyed().at(49_000, { recordedAt: at(70_000) })]))).toEqual([])
  })
})
