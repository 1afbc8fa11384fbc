import { describe, expect, it } from 'vitest'
import { translateToFact } from './support/callback.js'
import { startClient } from './support/client.js'
import * as samples from './support/samples.js'
import type { ServerResponse } from 'node:http'

const { withFields, withInfoFields } = samples
const destroyed = samples.destroyedInProduction

/** Each case has a RoomInfo field, its raw JSON value, our name for it, and the parsed value (undefined if it is ignored). */
const fieldCases: readonly (readonly [field: string, json: string, ours: string, read: unknown])[] = [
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

const withRawInfoField = (sample: string, field: string, json: string): string =>
  JSON.stringify(withInfoFields(sample, { [field]: '@' })).replace(`"${field}":"@"`, `"${field}":${json}`)

describe('the parser, given an optional field with an undocumented type', () => {
  it.each(fieldCases)(
    'converts the callback field %s to its documented type, or ignores it if the value is ambiguous (value: %s)',
    (field, json, ourName, expected) => {
      for (const sample of [samples.created, samples.updated, destroyed]) {
        const { fact, ignored } = translateToFact(withRawInfoField(sample, field, json))
        const data = fact.data as { info?: Record<string, unknown>; lastInfo?: Record<string, unknown> }
        const info = (data.info ?? data.lastInfo)!
        expect(info[ourName]).toEqual(expected)
        expect(ourName in info).toBe(expected !== undefined)
        expect(ignored).toEqual(expected === undefined ? [`RoomInfo.${field}`] : [])
      }
    },
  )

  it.each(fieldCases)(
    'parses the field %s identically in get_room_info responses and in callbacks (value: %s)',
    async (field, json, ourName, expected) => {
      const respond = (response: ServerResponse): void =>
        void response.end(
          `{"ActionStatus":"OK","ErrorCode":0,"Response":{"RoomInfo":{"RoomId":"r","Owner_Account":"anna","${field}":${json}}}}`,
        )
      const { live } = await startClient([respond])
      expect(await live.getRoomInfo({ roomId: 'r' })).toMatchObject({
        outcome: 'ok',
        room: { roomId: 'r', owner: 'anna', info: expected === undefined ? {} : { [ourName]: expected } },
      })
      const result = await live.getRoomInfo({ roomId: 'r' })
      expect(result.outcome === 'ok' && Object.keys(result.room.info)).toEqual(expected === undefined ? [] : [ourName])
    },
  )

  it.each([
    ['"7"', 7],
    ['7', 7],
    ['9007199254740993', undefined],
    ['"many"', undefined],
    ['null', undefined],
  ])('reads a TotalViewers value of %s as %s', (json, expected) => {
    const body = JSON.stringify(withFields(destroyed, { Statistic: { TotalViewers: '@', TotalLikesReceived: 3 } }))
    const { fact, ignored } = translateToFact(body.replace('"@"', json))
    expect(fact.data).toHaveProperty('statistics', { ...(expected !== undefined && { totalViewers: expected }), totalLikesReceived: 3 })
    expect(ignored).toEqual(expected === undefined && json !== 'null' ? ['Statistic.TotalViewers'] : [])
  })

  it('reports each ignored field once and keeps the valid ones', () => {
    const invalidFields = { TakeSeatMode: 1, IsMessageDisabled: 0, Category: 'a', Owner_Account: {}, ViewCount: 'x', CoverURL: null }
    const body = { Operator_Account: ['root'], EventType: 7, Statistic: [], EventTime: 'noon' }
    const { fact, ignored, actor } = translateToFact(withFields(JSON.stringify(withInfoFields(destroyed, invalidFields)), body))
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

  it('treats a null field as absent and does not report it as ignored', () => {
    const nullFields = {
      RoomName: null,
      MaxMemberCount: null,
      IsMessageDisabled: null,
      Category: null,
      Owner_Account: null,
      TakeSeatMode: null,
    }
    const { fact, ignored } = translateToFact(
      withFields(JSON.stringify(withInfoFields(samples.created, nullFields)), { Operator_Account: null }),
    )
    expect(ignored).toEqual([])
    expect(Object.keys((fact.data as { info: object }).info)).not.toContain('roomName')
  })

  it('reports only the path of an ignored field, never its value', () => {
    const { ignored } = translateToFact(withInfoFields(samples.created, { RoomName: { sesame: 1 }, Category: ['sesame'], sesame: [] }))
    expect(ignored.join()).not.toContain('sesame')
  })
})

describe('the callback parser, given required fields in other formats', () => {
  const parseAdminChange = (Admin_Account: unknown, opType: unknown = 'add') =>
    translateToFact(withFields(samples.adminsChanged, { Admin_Account, opType })).fact.data as unknown as {
      admins: string[]
      change: string
    }

  it('accepts admins as a string, a number, or a list of either', () => {
    expect(parseAdminChange('anna').admins).toEqual(['anna'])
    expect(parseAdminChange(436).admins).toEqual(['436'])
    expect(parseAdminChange(['anna', 436]).admins).toEqual(['anna', '436'])
    const bodyWithUnquotedNumber = samples.adminsChanged.replace('["user1","user2"]', '144115216631667826')
    expect(translateToFact(bodyWithUnquotedNumber).fact.data).toMatchObject({ admins: ['144115216631667826'] })
  })

  it('accepts opType or OpType, with a value in any letter case', () => {
    expect(parseAdminChange('anna', 'ADD').change).toBe('add')
    expect(parseAdminChange('anna', 'Delete').change).toBe('delete')
    expect(translateToFact(withFields(samples.adminsChanged, { opType: undefined, OpType: 'DELETE' })).fact.data).toHaveProperty(
      'change',
      'delete',
    )
    const resultWithBothFields = translateToFact(withFields(samples.adminsChanged, { opType: 1, OpType: 'delete' }))
    expect([resultWithBothFields.fact.data, resultWithBothFields.ignored]).toEqual([
      expect.objectContaining({ change: 'delete' }),
      ['opType'],
    ])
  })

  it('accepts numeric metadata keys, and a single key that is not in a list', () => {
    const parseKeys = (Keys: unknown) =>
      (translateToFact(withFields(samples.metadataDeleted, { Keys })).fact.data as unknown as { keys: string[] }).keys
    expect(parseKeys('a')).toEqual(['a'])
    expect(parseKeys(5)).toEqual(['5'])
    expect(parseKeys(['a', 5, ''])).toEqual(['a', '5', ''])
  })

  it('accepts a metadata entry that is not in a list, converts non-string values, and reports unreadable entries as ignored', () => {
    const parseMetadata = (Metadata: unknown) => {
      const { fact, ignored } = translateToFact(withFields(samples.metadataSet, { Metadata }))
      return [(fact.data as { entries: object }).entries, ignored.toSorted()]
    }
    expect(parseMetadata({ Key: 'a', Value: 'b' })).toEqual([{ a: 'b' }, []])
    expect(parseMetadata([{ Key: 7, Value: 5 }])).toEqual([{ 7: '5' }, []])
    const validEntries = [
      { Key: 'a', Value: -5 },
      { Key: 'b', Value: '' },
    ]
    expect(parseMetadata(validEntries)).toEqual([{ a: '-5', b: '' }, []])
    expect(parseMetadata([])).toEqual([{}, []])
    expect(parseMetadata([{ Key: 'a' }, { Key: 'b', Value: 'c' }, { Key: 'd', Value: null }])).toEqual([
      { b: 'c' },
      ['Metadata[0].Value', 'Metadata[2].Value'],
    ])
    const mixedEntries = [
      { Key: 'a', Value: ['x'] },
      { Key: 'b', Value: 'c' },
      { Value: 'd' },
      'e',
      { Key: 'f', Value: {} },
      { Key: {}, Value: 'g' },
      null,
    ]
    const ignoredPaths = ['Metadata[0].Value', 'Metadata[2].Key', 'Metadata[3]', 'Metadata[4].Value', 'Metadata[5].Key', 'Metadata[6]']
    expect(parseMetadata(mixedEntries)).toEqual([{ b: 'c' }, ignoredPaths])
    expect(
      parseMetadata([
        { Key: 'a', Value: true },
        { Key: 'b', Value: 1.5 },
      ]),
    ).toEqual([{ a: 'true', b: '1.5' }, []])
    const bodyWithUnquotedNumber = samples.metadataSet.replace('"value1"', '144115216631667826')
    expect(translateToFact(bodyWithUnquotedNumber).fact.data).toHaveProperty('entries.key1', '144115216631667826')
  })

  it('skips invalid metadata entries, and reports at most 100 of the skipped entries', () => {
    const Metadata = [...Array.from({ length: 5000 }, () => 5), { Key: 'a', Value: 'b' }]
    const { fact, ignored } = translateToFact(withFields(samples.metadataSet, { Metadata }))
    expect(fact.data).toHaveProperty('entries', { a: 'b' })
    expect(ignored).toHaveLength(100)
  })

  it('uses the valid RoomId if the field appears both at the top level and in RoomInfo but only one value is valid', () => {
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
  ])("sets the cause to null when a room destruction callback's EventType is %s", (_description, EventType, ignoredPaths) => {
    const { fact, ignored } = translateToFact(withFields(destroyed, { EventType }))
    expect(fact.data).toHaveProperty('cause', null)
    expect(ignored).toEqual(ignoredPaths)
  })

  it.each([
    ['RoomInfo', 'text'],
    ['RoomInfo', ['list']],
    ['Statistic', 5],
  ])('accepts a room destruction callback whose %s is %j', (field, value) => {
    const { fact, ignored } = translateToFact(withFields(destroyed, { [field]: value }))
    expect(fact).toMatchObject({ type: 'RoomDestroyed', data: { roomId: '436', cause: 'DestroyBySystem' } })
    expect(ignored).toEqual([field])
  })

  it.each(['OriginalOwner_Account', 'Operator_Account'])('accepts an owner change whose %s has the wrong type', (field) => {
    const { fact, ignored, actor } = translateToFact(withFields(samples.ownerChanged, { [field]: { id: 'x' } }))
    expect(fact.data).toHaveProperty('to', 'user2')
    expect(JSON.stringify([fact.data, actor])).not.toMatch(/"x"|\[object/)
    expect(ignored).toEqual([field])
  })

  it.each([7, {}, ['Live.CallbackAfterChangeOwner'], true])(
    "falls back to the query string when the body's CallbackCommand is %j",
    (CallbackCommand) => {
      const { fact, ignored, callback } = translateToFact(withFields(samples.ownerChanged, { CallbackCommand }), {
        command: 'Live.CallbackAfterChangeOwner',
      })
      expect(fact.type).toBe('OwnerChanged')
      expect(ignored).toEqual(['CallbackCommand'])
      expect(callback.command).toBe('Live.CallbackAfterChangeOwner')
    },
  )
})
