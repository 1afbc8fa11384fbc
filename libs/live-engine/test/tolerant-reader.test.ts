import { describe, expect, it } from 'vitest'
import { translateToFact } from './support/callback.js'
import { startClient } from './support/client.js'
import * as samples from './support/samples.js'
import type { ServerResponse } from 'node:http'

const { withFields, withInfoFields } = samples
const destroyed = samples.destroyedInProduction

/** A RoomInfo value as JSON, what it is read as, and whether it is named as left out instead. */
const values: readonly (readonly [field: string, json: string, ours: string, read: unknown])[] = [
  ['MaxMemberCount', '"300"', 'maxMemberCount', 300],
  ['MaxMemberCount', '"-1"', 'maxMemberCount', -1],
  ['MaxMemberCount', '"007"', 'maxMemberCount', 7],
  ['MaxMemberCount', '"9007199254740991"', 'maxMemberCount', 9007199254740991],
  ['MaxMemberCount', '-0', 'maxMemberCount', 0],
  ['MaxMemberCount', '3e2', 'maxMemberCount', 300],
  ['MaxMemberCount', '9007199254740993', 'maxMemberCount', undefined],
  ['MaxMemberCount', '"9007199254740993"', 'maxMemberCount', undefined],
  ['MaxMemberCount', '1e400', 'maxMemberCount', undefined],
  ['MaxMemberCount', '0.5', 'maxMemberCount', undefined],
  ['MaxMemberCount', '"3.0"', 'maxMemberCount', undefined],
  ['MaxMemberCount', '"many"', 'maxMemberCount', undefined],
  ['MaxMemberCount', '" 3"', 'maxMemberCount', undefined],
  ['MaxMemberCount', '"+3"', 'maxMemberCount', undefined],
  ['MaxMemberCount', '"0x3"', 'maxMemberCount', undefined],
  ['MaxMemberCount', '""', 'maxMemberCount', undefined],
  ['MaxMemberCount', 'true', 'maxMemberCount', undefined],
  ['MaxMemberCount', '[3]', 'maxMemberCount', undefined],
  ['MaxSeatCount', '"9"', 'maxSeatCount', 9],
  ['ActivityStatus', '"1"', 'activityStatus', 1],
  ['ActivityStatus', '{}', 'activityStatus', undefined],
  ['IsMessageDisabled', '"false"', 'isMessageDisabled', false],
  ['IsMessageDisabled', '"true"', 'isMessageDisabled', true],
  ['IsMessageDisabled', '0', 'isMessageDisabled', undefined],
  ['IsMessageDisabled', '1', 'isMessageDisabled', undefined],
  ['IsMessageDisabled', '"0"', 'isMessageDisabled', undefined],
  ['IsMessageDisabled', '"yes"', 'isMessageDisabled', undefined],
  ['IsMessageDisabled', '""', 'isMessageDisabled', undefined],
  ['IsMessageDisabled', '[true]', 'isMessageDisabled', undefined],
  ['IsPublicVisible', '"true"', 'isPublicVisible', true],
  ['IsSeatEnabled', '"false"', 'isSeatEnabled', false],
  ['IsUnlimitedRoomEnabled', '1', 'isUnlimitedRoomEnabled', undefined],
  ['Category', '1', 'category', [1]],
  ['Category', '"1"', 'category', [1]],
  ['Category', '["1","2"]', 'category', [1, 2]],
  ['Category', '["1",2]', 'category', [1, 2]],
  ['Category', '[]', 'category', []],
  ['Category', '["1","x"]', 'category', undefined],
  ['Category', '[1,null]', 'category', undefined],
  ['Category', '[[1]]', 'category', undefined],
  ['Category', '"1,2"', 'category', undefined],
  ['Category', '{"0":1}', 'category', undefined],
  ['Category', 'true', 'category', undefined],
  ['TakeSeatMode', '1', 'takeSeatMode', undefined],
  ['TakeSeatMode', '"None"', 'takeSeatMode', 'None'],
  ['TakeSeatMode', '""', 'takeSeatMode', ''],
  ['RoomName', '7', 'roomName', undefined],
  ['RoomName', 'false', 'roomName', undefined],
  ['RoomName', '["a"]', 'roomName', undefined],
  ['RoomName', String.raw`"half a pair \ud800"`, 'roomName', undefined],
  ['Notice', '{}', 'notice', undefined],
  ['CoverURL', '0', 'coverUrl', undefined],
  ['CustomInfo', '{"a":1}', 'customInfo', undefined],
]

const withInfo = (sample: string, field: string, json: string): string =>
  JSON.stringify(withInfoFields(sample, { [field]: '@' })).replace(`"${field}":"@"`, `"${field}":${json}`)

describe('a side value of another type than documented', () => {
  it.each(values)('%s: %s in a callback is read as meant, or left out and named', (field, json, ours, read) => {
    for (const sample of [samples.created, samples.updated, destroyed]) {
      const { fact, ignored } = translateToFact(withInfo(sample, field, json))
      const data = fact.data as { info?: Record<string, unknown>; lastInfo?: Record<string, unknown> }
      const info = (data.info ?? data.lastInfo)!
      expect(info[ours]).toEqual(read)
      expect(ours in info).toBe(read !== undefined)
      expect(ignored).toEqual(read === undefined ? [`RoomInfo.${field}`] : [])
    }
  })

  it.each(values)('%s: %s in an answer to a look is read the same', async (field, json, ours, read) => {
    const answer = (response: ServerResponse): void =>
      void response.end(
        `{"ActionStatus":"OK","ErrorCode":0,"Response":{"RoomInfo":{"RoomId":"r","Owner_Account":"anna","${field}":${json}}}}`,
      )
    const { live } = await startClient([answer])
    expect(await live.getRoomInfo({ roomId: 'r' })).toMatchObject({
      outcome: 'ok',
      room: { roomId: 'r', owner: 'anna', info: read === undefined ? {} : { [ours]: read } },
    })
    const looked = await live.getRoomInfo({ roomId: 'r' })
    expect(looked.outcome === 'ok' && Object.keys(looked.room.info)).toEqual(read === undefined ? [] : [ours])
  })

  it.each([
    ['"7"', 7],
    ['7', 7],
    ['9007199254740993', undefined],
    ['"many"', undefined],
    ['null', undefined],
  ])('Statistic.TotalViewers: %s', (json, read) => {
    const body = JSON.stringify(withFields(destroyed, { Statistic: { TotalViewers: '@', TotalLikesReceived: 3 } }))
    const { fact, ignored } = translateToFact(body.replace('"@"', json))
    expect(fact.data).toHaveProperty('statistics', { ...(read !== undefined && { totalViewers: read }), totalLikesReceived: 3 })
    expect(ignored).toEqual(read === undefined && json !== 'null' ? ['Statistic.TotalViewers'] : [])
  })

  it('several at once are all named, each once, and the rest stays', () => {
    const off = { TakeSeatMode: 1, IsMessageDisabled: 0, Category: 'a', Owner_Account: {}, ViewCount: 'x', CoverURL: null }
    const body = { Operator_Account: ['root'], EventType: 7, Statistic: [], EventTime: 'noon' }
    const { fact, ignored, actor } = translateToFact(withFields(JSON.stringify(withInfoFields(destroyed, off)), body))
    expect(ignored.toSorted()).toEqual(
      [
        'EventTime',
        'EventType',
        'Operator_Account',
        'RoomInfo.Category',
        'RoomInfo.IsMessageDisabled',
        'RoomInfo.Owner_Account',
        'RoomInfo.TakeSeatMode',
        'RoomInfo.ViewCount',
        'Statistic',
      ].toSorted(),
    )
    expect(fact.data).toMatchObject({ roomId: '436', cause: null, lastInfo: { roomName: 'summer 40 degrees', maxMemberCount: 100 } })
    expect(fact.data).not.toHaveProperty('statistics')
    expect(fact.data).not.toHaveProperty('lastInfo.owner')
    expect(fact.data).not.toHaveProperty('lastInfo.coverUrl')
    expect(actor).toEqual({ kind: 'system', id: 'unknown' })
  })

  it('null and what is absent was not said, and is not named', () => {
    const nothing = {
      RoomName: null,
      MaxMemberCount: null,
      IsMessageDisabled: null,
      Category: null,
      Owner_Account: null,
      TakeSeatMode: null,
    }
    const { fact, ignored } = translateToFact(
      withFields(JSON.stringify(withInfoFields(samples.created, nothing)), { Operator_Account: null }),
    )
    expect(ignored).toEqual([])
    expect(Object.keys((fact.data as { info: object }).info)).not.toContain('roomName')
  })

  it('is named by its path alone: no value shows', () => {
    const { ignored } = translateToFact(withInfoFields(samples.created, { RoomName: { sesame: 1 }, Category: ['sesame'], sesame: [] }))
    expect(ignored.join()).not.toContain('sesame')
  })
})

describe('what makes the fact may be written in more than one way', () => {
  const adminsOf = (Admin_Account: unknown, opType: unknown = 'add') =>
    translateToFact(withFields(samples.adminsChanged, { Admin_Account, opType })).fact.data as unknown as {
      admins: string[]
      change: string
    }

  it('admins: a list, a single text, a single number, numbers in a list', () => {
    expect(adminsOf('anna').admins).toEqual(['anna'])
    expect(adminsOf(436).admins).toEqual(['436'])
    expect(adminsOf(['anna', 436]).admins).toEqual(['anna', '436'])
    const bare = samples.adminsChanged.replace('["user1","user2"]', '144115216631667826')
    expect(translateToFact(bare).fact.data).toMatchObject({ admins: ['144115216631667826'] })
  })

  it('opType in any case, under both names', () => {
    expect(adminsOf('anna', 'ADD').change).toBe('add')
    expect(adminsOf('anna', 'Delete').change).toBe('delete')
    expect(translateToFact(withFields(samples.adminsChanged, { opType: undefined, OpType: 'DELETE' })).fact.data).toHaveProperty(
      'change',
      'delete',
    )
    const both = translateToFact(withFields(samples.adminsChanged, { opType: 1, OpType: 'delete' }))
    expect([both.fact.data, both.ignored]).toEqual([expect.objectContaining({ change: 'delete' }), ['opType']])
  })

  it('keys: a single one, numbers as their digits', () => {
    const keysOf = (Keys: unknown) =>
      (translateToFact(withFields(samples.metadataDeleted, { Keys })).fact.data as unknown as { keys: string[] }).keys
    expect(keysOf('a')).toEqual(['a'])
    expect(keysOf(5)).toEqual(['5'])
    expect(keysOf(['a', 5, ''])).toEqual(['a', '5', ''])
  })

  it('metadata: a single object, numbers as their digits, entries that cannot be read left out and named', () => {
    const setBy = (Metadata: unknown) => {
      const { fact, ignored } = translateToFact(withFields(samples.metadataSet, { Metadata }))
      return [(fact.data as { entries: object }).entries, ignored.toSorted()]
    }
    expect(setBy({ Key: 'a', Value: 'b' })).toEqual([{ a: 'b' }, []])
    expect(setBy([{ Key: 7, Value: 5 }])).toEqual([{ 7: '5' }, []])
    const short = [
      { Key: 'a', Value: -5 },
      { Key: 'b', Value: '' },
    ]
    expect(setBy(short)).toEqual([{ a: '-5', b: '' }, []])
    expect(setBy([])).toEqual([{}, []])
    expect(setBy([{ Key: 'a' }, { Key: 'b', Value: 'c' }, { Key: 'd', Value: null }])).toEqual([
      { b: 'c' },
      ['Metadata[0].Value', 'Metadata[2].Value'],
    ])
    const mixed = [
      { Key: 'a', Value: ['x'] },
      { Key: 'b', Value: 'c' },
      { Value: 'd' },
      'e',
      { Key: 'f', Value: {} },
      { Key: {}, Value: 'g' },
      null,
    ]
    const named = ['Metadata[0].Value', 'Metadata[2].Key', 'Metadata[3]', 'Metadata[4].Value', 'Metadata[5].Key', 'Metadata[6]']
    expect(setBy(mixed)).toEqual([{ b: 'c' }, named])
    expect(
      setBy([
        { Key: 'a', Value: true },
        { Key: 'b', Value: 1.5 },
      ]),
    ).toEqual([{ a: 'true', b: '1.5' }, []])
    const bare = samples.metadataSet.replace('"value1"', '144115216631667826')
    expect(translateToFact(bare).fact.data).toHaveProperty('entries.key1', '144115216631667826')
  })

  it('of thousands of entries that cannot be read not all are named', () => {
    const Metadata = [...Array.from({ length: 5000 }, () => 5), { Key: 'a', Value: 'b' }]
    const { fact, ignored } = translateToFact(withFields(samples.metadataSet, { Metadata }))
    expect(fact.data).toHaveProperty('entries', { a: 'b' })
    expect(ignored).toHaveLength(100)
  })

  it('the room id where it is right, beside another place where it is of the wrong type', () => {
    const inner = translateToFact(withInfoFields(destroyed, { RoomId: {} }))
    expect([inner.roomId, inner.ignored]).toEqual(['436', ['RoomInfo.RoomId']])
    const outer = translateToFact(withFields(samples.created, { RoomId: true }))
    expect([outer.roomId, outer.ignored]).toEqual(['tandy-test-rest', ['RoomId']])
  })

  it.each([
    ['absent', undefined, []],
    ['null', null, []],
    ['empty', '', []],
    ['a number', 7, ['EventType']],
    ['a list', ['DestroyByUser'], ['EventType']],
  ])('a destroy whose EventType is %s has no cause', (_what, EventType, named) => {
    const { fact, ignored } = translateToFact(withFields(destroyed, { EventType }))
    expect(fact.data).toHaveProperty('cause', null)
    expect(ignored).toEqual(named)
  })

  it.each([
    ['RoomInfo', 'text'],
    ['RoomInfo', ['list']],
    ['Statistic', 5],
  ])('a destroy whose %s is %j is a destroy', (field, value) => {
    const { fact, ignored } = translateToFact(withFields(destroyed, { [field]: value }))
    expect(fact).toMatchObject({ type: 'RoomDestroyed', data: { roomId: '436', cause: 'DestroyBySystem' } })
    expect(ignored).toEqual([field])
  })

  it.each(['OriginalOwner_Account', 'Operator_Account'])('an owner change whose %s is of the wrong type is one', (field) => {
    const { fact, ignored } = translateToFact(withFields(samples.ownerChanged, { [field]: { id: 'x' } }))
    expect(fact.data).toHaveProperty('to', 'user2')
    expect(fact.data).not.toHaveProperty('from', { id: 'x' })
    expect(ignored).toEqual([field])
  })

  it.each([7, {}, ['Live.CallbackAfterChangeOwner'], true])('CallbackCommand %j in the body: the address counts', (CallbackCommand) => {
    const { fact, ignored, callback } = translateToFact(withFields(samples.ownerChanged, { CallbackCommand }), {
      command: 'Live.CallbackAfterChangeOwner',
    })
    expect(fact.type).toBe('OwnerChanged')
    expect(ignored).toEqual(['CallbackCommand'])
    expect(callback.command).toBe('Live.CallbackAfterChangeOwner')
  })
})
