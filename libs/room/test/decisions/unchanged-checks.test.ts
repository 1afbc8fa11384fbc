import { describe, expect, it } from 'vitest'
import {
  decideObservation,
  evolveRoom,
  foldRoom,
  readOwnerTrail,
  toOwnerTrailEntry,
  findUnreportedChanges,
  type RoomState,
} from '../../src/index.js'
import { append, at, created, destroyed, buildObservation, ownerChanged } from '../support/fixtures.js'

const previousCheck = { observedAt: at(50_000), fields: ['owner', 'roomName'] }
const createRoom = (): RoomState => foldRoom([created('ann', { roomName: 'First', notice: 'Hello' }).at(0)])
const runCheck = (room: RoomState, response: Parameters<typeof buildObservation>[0]): RoomState =>
  append(room, decideObservation(room, buildObservation({ ...response, previousCheck }, 60_000)), 60_000)
const getLowerBound = ({ facts }: RoomState, type: string): string | undefined =>
  facts.findLast((fact) => fact.type === type)?.metadata.occurredAfter

describe('a change that happened between two reconciliation checks', () => {
  it.each([
    ['RoomDestroyed', { exists: false }],
    ['OwnerChanged', { owner: 'ben' }],
    ['RoomUpdated', { info: { roomName: 'Second' } }],
  ])('uses the time of the first check as the earliest possible time of the %s event', (type, response) => {
    expect(getLowerBound(runCheck(createRoom(), response), type)).toBe(at(50_000))
  })

  it('does not use the first check as a time bound if its response omitted the field', () => {
    expect(getLowerBound(runCheck(createRoom(), { info: { notice: 'Bye' } }), 'RoomUpdated')).toBe(at(0))
  })

  it('does not use the first check as a time bound if the old value was recorded after that check', () => {
    const room = evolveRoom(createRoom(), [ownerChanged('ann', 'cid').at(40_000, { recordedAt: at(55_000) })])
    expect(getLowerBound(runCheck(room, { owner: 'ben' }), 'OwnerChanged')).toBe(at(40_000))
  })

  it('does not use the first check as a time bound if the callback for the old owner arrived after that check', () => {
    const checkedRoom = runCheck(createRoom(), { owner: 'ben' })
    const { facts } = evolveRoom(checkedRoom, [ownerChanged('ann', 'cid').at(40_000, { recordedAt: at(70_000) })])
    expect(readOwnerTrail(facts.map(toOwnerTrailEntry)).items[1]).toMatchObject({ to: 'cid', untilWithin: { after: at(40_000) } })
  })

  it('is matched to its late callback even if clock skew dates the callback before the first check', () => {
    const checkedRoom = runCheck(createRoom(), { exists: false })
    expect(findUnreportedChanges(checkedRoom)).toHaveLength(1)
    expect(findUnreportedChanges(evolveRoom(checkedRoom, [destroyed().at(49_000, { recordedAt: at(70_000) })]))).toEqual([])
  })
})
