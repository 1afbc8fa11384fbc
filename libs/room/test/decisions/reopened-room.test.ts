import { describe, expect, it } from 'vitest'
import {
  buildBroadcasts,
  compactRoom,
  decideLifeStarts,
  decideOnCachedRoom,
  FullHistoryRequiredError,
  getOwnerTrailItems,
} from '../../src/index.js'
import { adminsChanged, at, created, destroyed, metadataSet, observed, ownerChanged, updated } from '../support/fixtures.js'
import { decideCheck, given } from '../support/given-when-then.js'

const endedRoom = given(created('anna').at(400), destroyed().at(50_000))
const response = { owner: 'carla', createdAt: at(600_000) }
const transfer = ownerChanged('ben', 'carla')
const checkTransferredRoom = () => endedRoom.and(transfer.at(620_000)).when(decideCheck(response))
const decideForCallback = (event, ms: number) => (state) =>
  decideLifeStarts(state, [{ id: 'late', event, metadata: event.at(ms).metadata }], (...args) => `start${args.join()}`)

describe('a check that finds a destroyed room open again', () => {
  it('puts a transfer that came before it into the new life', () => {
    const room = checkTransferredRoom().records(observed(true), observed(true, 'carla'))

    expect(getOwnerTrailItems(room.state)).toMatchObject([
      { life: 1, to: 'anna' },
      { life: 2, to: 'ben', link: 'inferred' },
      { life: 2, from: 'ben', to: 'carla', since: at(620_000), source: 'callback' },
    ])
    room.when(decideCheck(response, 950_000)).records()
  })

  it.each([
    [updated({ roomName: 'Second' }), { info: { roomName: 'Second' } }],
    [metadataSet({ score: '1' }), { metadata: { score: '1' } }],
    [adminsChanged('add', 'dora'), { admins: ['dora'] }],
  ])('puts $type into the new life, but not a change from before CreateTime', (change, values) => {
    const room = endedRoom
      .and(metadataSet({ before: '1' }).at(599_999), change.at(600_500))
      .when(decideCheck(response))
      .records(observed(true), observed(true, 'carla'))

    expect(room.state.life).toMatchObject({ life: 2, ...values })
    expect(Object.keys(room.state.life.metadata).filter((key) => key !== 'score')).toEqual([])
  })

  it.each([
    [600_000, 'createTime'],
    [600_999, 'eventTime'],
    [602_000, 'eventTime'],
  ])('adds no life if the create arrives after all, dated %i by its %s', (ms, timeSource) => {
    const room = checkTransferredRoom().records(observed(true), observed(true, 'carla')).and(created('ben').at(ms, { timeSource }))

    expect(buildBroadcasts('r', room.state)).toMatchObject([{ endedAt: at(50_000) }, { startedAt: at(ms), status: 'live' }])
  })

  it("derives no ID from the transfer's, which is a hash of the accounts", () => {
    const [first, second] = [checkTransferredRoom(), checkTransferredRoom()].map(({ decided }) => decided[0].id)

    expect(first).toBe(second)
  })

  it('begins the life before the transfer also if a callback arrived during the read', () => {
    const room = endedRoom.and(transfer.at(620_000), metadataSet({ score: '1' }).at(900_500))

    room
      .when(decideCheck(response))
      .records(observed(true), observed(true, 'carla'))
      .is({ life: 2, metadata: { score: '1' } })
  })

  it.each([
    ['is older than the destroy', at(0)],
    ['has no CreateTime', undefined],
  ])('leaves the change after the destroy if the room %s', (_, createdAt) => {
    const room = endedRoom.and(transfer.at(620_000))

    expect(room.when(decideCheck({ ...response, createdAt })).decided).toMatchObject([{ event: observed(true, 'carla') }])
  })

  it('leaves a life as it is that an earlier check has begun', () => {
    const room = endedRoom.and(transfer.at(620_000), observed(true, 'carla').at(621_000, { roomCreatedAt: at(600_000) }))

    expect(room.when(decideCheck({ ...response, info: { notice: 'New' } })).decided).toHaveLength(1)
  })
})

describe('a callback that arrives after the check that began its life', () => {
  const reopenedRoom = endedRoom.when(decideCheck(response, 630_000)).records(observed(true, 'carla'))

  it('moves the start of that life before it, even if the life has ended', () => {
    const room = reopenedRoom.and(destroyed().at(640_000)).when(decideForCallback(transfer, 620_000)).records(observed(true))

    expect(getOwnerTrailItems(room.and(transfer.at(620_000)).state).at(-1)).toMatchObject({ life: 2, to: 'carla', since: at(620_000) })
  })

  it("derives no ID from the callback's", () => {
    expect(reopenedRoom.when(decideForCallback(transfer, 620_000)).decided).toMatchObject([{ id: 'start0' }])
  })

  it.each([
    ['is about the earlier life', transfer, 40_000],
    ['precedes the second of CreateTime', transfer, 599_999],
    ['is newer than the check', transfer, 630_001],
    ['is the create', created('ben'), 601_500],
  ])('moves nothing if it %s', (_, event, ms) => {
    expect(reopenedRoom.when(decideForCallback(event, ms)).decided).toEqual([])
  })

  it('needs the full history of a compacted room, but a callback in order does not', () => {
    const changes = Array.from({ length: 70 }, (_, index) => metadataSet({ score: '1' }).at(1_000 + index * 500))
    const state = compactRoom(reopenedRoom.and(...changes).state)
    const decideAt = (ms: number) => decideOnCachedRoom(state, {}, (room) => ({ events: decideForCallback(transfer, ms)(room) }))

    expect(() => decideAt(620_000)).toThrow(FullHistoryRequiredError)
    expect(decideAt(640_000).events).toEqual([])
  })
})
