import { describe, expect, it } from 'vitest'
import { decideRequest, foldRoom, type RoomEvent } from '../../src/index.js'
import { requestTypes } from '../../src/attribution/operation.js'
import {
  accepted,
  at,
  created,
  destroyed,
  metadataSet,
  observed,
  ownerChanged,
  recorded,
  requested,
  requestedBy,
  updated,
} from '../support/fixtures.js'

const commands = {
  create: { kind: 'create-room', parameters: { seatTemplate: 'Karaoke' } },
  rename: { kind: 'update-room', parameters: { roomName: 'Requested' } },
  resize: { kind: 'update-room', parameters: { maxMemberCount: 50 } },
  transfer: { kind: 'change-owner', parameters: { newOwner: 'ben' } },
  destroy: { kind: 'destroy-room', parameters: {} },
}
const allCommands = Object.keys(commands)
const creation = created('anna', { roomName: 'Old' }).at(0)

const request = (name: string, id = 'other', ms = 70_000) => requested(requestTypes[commands[name].kind], id, commands[name].parameters, ms)
const rejected = (operationId: string) => recorded({ type: 'RequestRejected', data: { operationId, vendor: { errorCode: 60007 } } })
const findRefusal = (events: readonly RoomEvent[], name: string, options: object) => {
  const state = foldRoom(events.map((event, revision) => ({ ...event, revision })))
  const decision = decideRequest(state, { ...commands[name], operationId: 'new', requestId: 'new', roomId: 'r', requestedBy, ...options })
  return decision.ok ? undefined : decision.refusal
}

describe('a command for one broadcast', () => {
  const destroy = request('destroy')

  it.each([
    ['a destroy without a response', 1, [destroy], 'life-may-have-ended'],
    ['an accepted destroy', 1, [destroy, accepted('other')], 'life-may-have-ended'],
    ['a rejected destroy', 1, [destroy, rejected('other')], undefined],
    ['an open transfer', 1, [request('transfer'), accepted('other')], undefined],
    ['an open destroy of the previous broadcast', 2, [destroy, accepted('other'), created('anna').at(75_000)], undefined],
  ])('after %s, is decided for life %i', (_, life, events, refusal) => {
    for (const name of ['rename', 'transfer', 'destroy']) {
      expect(findRefusal([creation, ...events], name, { life })).toBe(refusal)
    }
  })
})

describe('the retry of a throttled command', () => {
  const listOutdated = (before, after, options = {}) =>
    allCommands.filter((name) => {
      const events = [...before, request(name, 'throttled', 60_000), rejected('throttled'), ...after]
      return findRefusal(events, name, { retryOf: 'throttled', ...options }) === 'retry-outdated'
    })
  const ownerCommands = ['create', 'transfer', 'destroy']

  it.each([
    ['nothing', [], []],
    ['a new name', ['create', 'rename'], [updated({ roomName: 'New' }).at(70_000)]],
    ['a report of the same name', [], [updated({ roomName: 'Old' }).at(70_000)]],
    ['new metadata', [], [metadataSet({ topic: 'Jazz' }).at(70_000)]],
    ['a check that finds no change', [], [observed(true, 'anna').at(70_000)]],
    ['an owner change', ownerCommands, [ownerChanged('anna', 'cy').at(70_000)]],
    ['a transfer to the same owner', ownerCommands, [ownerChanged('anna', 'anna').at(70_000)]],
    ['the late callback of an earlier change', [], [ownerChanged('anna', 'cy').at(10_000, { recordedAt: at(70_000) })]],
    [
      'the late callback of a change at about the same time',
      ownerCommands,
      [ownerChanged('anna', 'cy').at(59_900, { recordedAt: at(70_000) })],
    ],
    ['the end of the room', allCommands, [destroyed().at(70_000)]],
    ['a request to rename', ['create', 'rename'], [request('rename')]],
    ['a throttled transfer', ownerCommands, [request('transfer'), rejected('other')]],
    ['an open create', allCommands, [request('create'), accepted('other')]],
    ['an open destroy', allCommands, [request('destroy')]],
    ['a throttled create', ['create', 'rename', 'resize', 'transfer'], [request('create'), rejected('other')]],
  ])('after %s, is outdated for %j', (_, outdated, events) => {
    expect(listOutdated([creation], events)).toEqual(outdated)
  })

  it.each(allCommands)('ignores an earlier request to %s, and a later one that the vendor refused', (name) => {
    expect(listOutdated([creation, request(name, 'other', 50_000)], [])).toEqual([])
    expect(listOutdated([creation], [request(name), rejected('other')], { wasRefused: () => true })).toEqual([])
  })

  it('takes a room that a check finds for another life only if the last one had ended, or our create began it', () => {
    const check = observed(true, 'anna')

    expect(listOutdated([], [check.at(80_000)])).toEqual([])
    expect(listOutdated([creation, destroyed().at(10_000)], [check.at(80_000)])).toEqual(allCommands)
    expect(listOutdated([], [request('create'), accepted('other'), check.at(80_000, { operationId: 'other' })])).toEqual(allCommands)
  })
})

describe('a transfer with If-Match', () => {
  const otherRequester = { ifMatch: [0], conflictsAfter: at(69_999), requestedBy: { ...requestedBy, id: 'backend' } }

  it.each([{ id: 'backend' }, { kind: 'oidc' }, { onBehalfOf: 'mia' }])(
    'conflicts with an open one if its requester differs in %j',
    (change) => {
      const options = { ...otherRequester, requestedBy: { ...requestedBy, ...change } }
      expect(findRefusal([creation, request('transfer')], 'transfer', options)).toBe('conflicting-operation')
    },
  )

  it.each([
    ['has the same requester', [], { requestedBy }],
    ['was rejected', [rejected('other')], {}],
    ['was confirmed', [ownerChanged('anna', 'ben').at(71_000, { operationId: 'other' })], { ifMatch: [2] }],
    ['is too old', [], { conflictsAfter: at(70_000) }],
    ['its client has seen', [], { conflictsAfter: undefined }],
  ])('does not conflict with one that %s', (_, events, options) => {
    expect(findRefusal([creation, request('transfer'), ...events], 'transfer', { ...otherRequester, ...options })).toBeUndefined()
  })
})
