import { describe, expect, it } from 'vitest'
import { translateToFact, receivedAt, translate } from './support/callback.js'
import * as samples from './support/samples.js'

const { withFields, withInfoFields } = samples
const setCommand = 'Live.CallbackAfterSetMetadata'
const deleteCommand = 'Live.CallbackAfterDelMetadata'

describe('the callback parser, given inconsistent vendor callbacks', () => {
  it('prefers the top-level EventTime, then the EventTime in RoomInfo, then CreateTime, then the receipt time', () => {
    const nestedTimeOnly = withFields(createdWithInfo({ EventTime: 1703589922999 }), { EventTime: undefined })
    expect(translateToFact(nestedTimeOnly)).toMatchObject({ occurredAt: '2023-12-26T11:25:22.999Z', timeSource: 'eventTime' })
    const bothTimes = withInfoFields(samples.created, { EventTime: 1703589922999 })
    expect(translateToFact(bothTimes)).toMatchObject({ occurredAt: '2023-12-26T11:25:22.780Z', timeSource: 'eventTime' })
    const createTimeOnly = withFields(samples.created, { EventTime: undefined })
    expect(translateToFact(createTimeOnly)).toMatchObject({ occurredAt: '2023-12-26T11:25:22.000Z', timeSource: 'createTime' })
    const noTimes = withFields(createdWithInfo({ CreateTime: undefined }), { EventTime: null })
    expect(translateToFact(noTimes)).toMatchObject({ occurredAt: receivedAt, timeSource: 'received' })
  })

  it('uses the receipt time and a stable event ID when EventTime is missing, except for room creation callbacks', () => {
    for (const sample of [
      samples.updated,
      samples.ownerChanged,
      samples.destroyedInProduction,
      samples.metadataSet,
      samples.adminsChanged,
    ]) {
      const body = withFields(sample, { EventTime: undefined })
      const first = translateToFact(body, { receivedAt: '2026-01-01T00:00:00Z' })
      expect(first).toMatchObject({ occurredAt: '2026-01-01T00:00:00.000Z', timeSource: 'received' })
      expect(translateToFact(body, { receivedAt: '2026-02-02T00:00:00Z' }).id).toBe(first.id)
    }
  })

  it('uses CreateTime only for room creation callbacks', () => {
    const body = withFields(JSON.stringify(withInfoFields(samples.updated, { CreateTime: 1703589922 })), { EventTime: undefined })
    expect(translateToFact(body)).toMatchObject({ occurredAt: receivedAt, timeSource: 'received' })
  })

  it('accepts Meeting as a RoomType, as shown in the vendor documentation', () => {
    expect(translateToFact(withInfoFields(samples.created, { RoomType: 'Meeting' })).fact.data).toHaveProperty('info.roomType', 'Meeting')
  })

  it('reads RoomId from RoomInfo, from the top level, or from both if they agree', () => {
    expect(translateToFact(samples.updated).roomId).toBe('live-room')
    expect(translateToFact(withFields(createdWithInfo({ RoomId: undefined }), { RoomId: 'outer' })).roomId).toBe('outer')
    expect(translateToFact(withFields(samples.created, { RoomId: 'tandy-test-rest' })).roomId).toBe('tandy-test-rest')
    expect(translateToFact(withFields(samples.destroyedInProduction, { RoomId: undefined })).roomId).toBe('436')
    expect(translate(withFields(samples.created, { RoomId: 'another' }))).toMatchObject({ kind: 'unrecognised' })
  })

  it('accepts accounts as strings or as numbers of any size', () => {
    for (const [accountJson, expectedAccount] of [
      ['144115233775727695', '144115233775727695'],
      ['10100015411', '10100015411'],
      ['"user1"', 'user1'],
    ] as const) {
      const { fact, actor } = translateToFact(samples.created.replace('"user3"', accountJson).replace('"admin"', accountJson))
      expect(fact.data).toHaveProperty('owner', expectedAccount)
      expect(actor.id).toBe(expectedAccount)
    }
    const transfer = samples.ownerChanged.replace('"user2"', '144115216631667826').replace('"user1"', '144115216631667827')
    expect(translateToFact(transfer).fact.data).toMatchObject({ from: '144115216631667827', to: '144115216631667826' })
    const admins = samples.adminsChanged.replace('"user1"', '144115216631667826')
    expect(translateToFact(admins).fact.data).toMatchObject({ admins: ['144115216631667826', 'user2'] })
  })

  it('converts a numeric room ID to a string', () => {
    expect(translateToFact(samples.ownerChanged.replace('"room_id"', '436')).roomId).toBe('436')
    expect(translateToFact(samples.ownerChanged.replace('"room_id"', '144115216631667826')).roomId).toBe('144115216631667826')
  })

  it('accepts a room destruction callback whose RoomInfo, Statistic, or Category is missing or empty', () => {
    const minimalBody = {
      CallbackCommand: 'Live.CallbackAfterDestroyRoom',
      RoomId: '436',
      EventType: 'DestroyBySystem',
      EventTime: 1756986061775,
    }
    for (const body of [
      minimalBody,
      { ...minimalBody, RoomInfo: null, Statistic: null },
      { ...minimalBody, RoomInfo: '', Statistic: '' },
    ]) {
      expect(translateToFact(body).fact.data).toEqual({ roomId: '436', cause: 'DestroyBySystem' })
    }
    expect(translateToFact({ ...minimalBody, RoomInfo: { Category: null }, Statistic: {} }).fact.data).toEqual({
      roomId: '436',
      cause: 'DestroyBySystem',
      lastInfo: {},
    })
    expect(translateToFact({ ...minimalBody, Statistic: { TotalViewers: 7 } }).fact.data).toHaveProperty('statistics', { totalViewers: 7 })
  })

  it('preserves an undocumented reason for destroying a room', () => {
    expect(translateToFact(withFields(samples.destroyedInProduction, { EventType: 'DestroyByOwner' })).fact.data).toHaveProperty(
      'cause',
      'DestroyByOwner',
    )
  })

  it('tells the set-metadata and delete-metadata callbacks apart by their fields, regardless of CallbackCommand', () => {
    for (const [queryCommand, bodyCommand] of [
      [setCommand, deleteCommand],
      [deleteCommand, setCommand],
      [setCommand, setCommand],
      [deleteCommand, deleteCommand],
      [undefined, deleteCommand],
      [setCommand, undefined],
    ]) {
      expect(
        translateToFact(withFields(samples.metadataDeleted, { CallbackCommand: bodyCommand }), { command: queryCommand }).fact.type,
      ).toBe('RoomMetadataDeleted')
      expect(translateToFact(withFields(samples.metadataSet, { CallbackCommand: bodyCommand }), { command: queryCommand }).fact.type).toBe(
        'RoomMetadataSet',
      )
    }
  })

  it("uses the body's CallbackCommand when both metadata lists are present, and ignores a null list", () => {
    const bothLists = { Keys: ['a'], Metadata: [{ Key: 'b', Value: '' }] }
    expect(translateToFact(withFields(samples.metadataDeleted, bothLists)).fact.type).toBe('RoomMetadataDeleted')
    expect(translateToFact(withFields(samples.metadataSet, bothLists)).fact.type).toBe('RoomMetadataSet')
    expect(translateToFact(withFields(samples.metadataDeleted, { Metadata: null })).fact.type).toBe('RoomMetadataDeleted')
    expect(translateToFact(withFields(samples.metadataSet, { Keys: null })).fact.type).toBe('RoomMetadataSet')
  })

  it('generates the same event ID whether the query string names the set-metadata or the delete-metadata callback', () => {
    expect(translateToFact(samples.metadataDeleted, { command: setCommand }).id).toBe(
      translateToFact(samples.metadataDeleted, { command: deleteCommand }).id,
    )
  })

  it('recognizes the member state callback by either its canonical name or its alias', () => {
    const ignored = { kind: 'ignored', command: 'Live.CallbackAfterMemberStateChanged' }
    expect(translate(samples.memberStateChanged, { command: 'Live.CallbackMemberStateChanged' })).toEqual(ignored)
    expect(translate(withFields(samples.memberStateChanged, { CallbackCommand: 'Live.CallbackMemberStateChanged' }))).toEqual(ignored)
    expect(translate({}, { command: 'Live.CallbackMemberStateChanged' })).toEqual(ignored)
  })

  it('accepts both opType and OpType', () => {
    expect(translateToFact(withFields(samples.adminsChanged, { opType: 'delete' })).fact.data).toHaveProperty('change', 'delete')
    expect(translateToFact(withFields(samples.adminsChanged, { opType: undefined, OpType: 'delete' })).fact.data).toHaveProperty(
      'change',
      'delete',
    )
  })

  it('accepts a CallbackCommand that appears only in the query string or only in the body', () => {
    const body = withFields(samples.ownerChanged, { CallbackCommand: undefined })
    expect(translateToFact(body, { command: 'Live.CallbackAfterChangeOwner' }).fact.type).toBe('OwnerChanged')
    expect(translateToFact(samples.ownerChanged, { command: undefined }).callback.command).toBe('Live.CallbackAfterChangeOwner')
    expect(translateToFact(samples.ownerChanged, { command: '' }).fact.type).toBe('OwnerChanged')
  })

  it('ignores undocumented fields', () => {
    expect(translateToFact(withFields(samples.ownerChanged, { Reason: { any: ['thing'] } })).fact.type).toBe('OwnerChanged')
  })

  it('treats null optional fields and an empty owner as absent', () => {
    expect(translateToFact(withFields(samples.ownerChanged, { OriginalOwner_Account: '' })).fact.data).toEqual({
      roomId: 'room_id',
      to: 'user2',
    })
    const { fact } = translateToFact(withInfoFields(samples.created, { Owner_Account: null, Category: '', CoverURL: null, CustomInfo: '' }))
    expect(fact.data).not.toHaveProperty('owner')
    expect(fact.data).not.toHaveProperty('info.category')
    expect(fact.data).not.toHaveProperty('info.coverUrl')
    expect(fact.data).toHaveProperty('info.customInfo', '')
  })
})

describe('determining the actor of a callback', () => {
  it.each([
    ['@TIM#SYSTEM', undefined, { kind: 'system', id: '@TIM#SYSTEM' }],
    ['@TIM#SYSTEM', 'RESTAPI', { kind: 'system', id: '@TIM#SYSTEM' }],
    ['administrator', undefined, { kind: 'apiClient', id: 'administrator' }],
    ['administrator', '', { kind: 'apiClient', id: 'administrator' }],
    ['administrator', 'RESTAPI', { kind: 'apiClient', id: 'administrator' }],
    ['administrator', 'Unknown', { kind: 'apiClient', id: 'administrator' }],
    ['administrator', 'Web', { kind: 'account', id: 'administrator' }],
    ['another-admin', 'RESTAPI', { kind: 'apiClient', id: 'another-admin' }],
    ['another-admin', undefined, { kind: 'account', id: 'another-admin' }],
    ['another-admin', 'Unknown', { kind: 'account', id: 'another-admin' }],
    ['alice', 'iOS', { kind: 'account', id: 'alice' }],
    [undefined, 'Web', { kind: 'system', id: 'unknown' }],
    ['', undefined, { kind: 'system', id: 'unknown' }],
    [null, undefined, { kind: 'system', id: 'unknown' }],
  ])('maps the account %j and the platform %j to the actor %j', (operator, optPlatform, actor) => {
    const body = withFields(samples.ownerChanged, { Operator_Account: operator })
    expect(translateToFact(body, optPlatform === undefined ? {} : { optPlatform }).actor).toEqual(actor)
  })
})

/** Returns the create sample as a JSON string, with some RoomInfo fields overridden. */
function createdWithInfo(fields: Record<string, unknown>): string {
  return JSON.stringify(withInfoFields(samples.created, fields))
}
