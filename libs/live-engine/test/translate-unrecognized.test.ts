import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { otherCallbackCommands, parseVendorJson } from '#live-engine'
import { translateToFact, translate } from './support/callback.js'
import * as samples from './support/samples.js'
import { scaleCaseCount } from '../../../test/support/runner/random-cases.js'

const { withFields, withInfoFields } = samples

describe('the callback parser, given missing or invalid required fields', () => {
  it.each<[string, object, string]>([
    ['a create without RoomInfo', withFields(samples.created, { RoomInfo: undefined, RoomId: 'a' }), 'RoomInfo is required'],
    ['a create with a null RoomInfo', withFields(samples.created, { RoomInfo: null, RoomId: 'a' }), 'RoomInfo is required'],
    ['an update without RoomInfo', withFields(samples.updated, { RoomInfo: '', RoomId: 'a' }), 'RoomInfo is required'],
    ['an array as RoomInfo', withFields(samples.updated, { RoomInfo: [], RoomId: 'a' }), 'RoomInfo is required'],
    ['a number as RoomInfo', withFields(samples.created, { RoomInfo: 7, RoomId: 'a' }), 'RoomInfo is required'],
    ['a missing room ID', withFields(samples.ownerChanged, { RoomId: undefined }), 'RoomId is required'],
    ['an empty room ID', withFields(samples.ownerChanged, { RoomId: '' }), 'RoomId is required'],
    ['a room ID that is a boolean', withFields(samples.ownerChanged, { RoomId: true }), 'RoomId is required'],
    ['a room ID that is a list', withInfoFields(samples.updated, { RoomId: ['a'] }), 'RoomId is required'],
    ['a room ID with a fraction', withFields(samples.ownerChanged, { RoomId: 1.5 }), 'RoomId is required'],
    ['a room ID of 49 bytes', withFields(samples.ownerChanged, { RoomId: `${'a'.repeat(47)}é` }), 'RoomId must be at most 48 bytes'],
    ['a room ID with a line break', withFields(samples.ownerChanged, { RoomId: 'a\nb' }), 'RoomId must not hold control characters'],
    ['a room ID with invalid Unicode', withFields(samples.ownerChanged, { RoomId: 'a\uD800' }), 'RoomId is required'],
    ['two different room IDs', withFields(samples.created, { RoomId: 'another' }), 'RoomId and RoomInfo.RoomId differ'],
    ['an empty new owner', withFields(samples.ownerChanged, { CurrentOwner_Account: '' }), 'CurrentOwner_Account is required'],
    ['a new owner that is an object', withFields(samples.ownerChanged, { CurrentOwner_Account: {} }), 'CurrentOwner_Account is required'],
    ['a new owner that is true', withFields(samples.ownerChanged, { CurrentOwner_Account: true }), 'CurrentOwner_Account is required'],
    ['missing metadata', withFields(samples.metadataSet, { Metadata: undefined }), 'Metadata is required'],
    ['metadata as a string', withFields(samples.metadataSet, { Metadata: 'a=b' }), 'Metadata is required'],
    ['metadata as a map', withFields(samples.metadataSet, { Metadata: { a: 'b' } }), 'no entry of Metadata can be read'],
    ['metadata without a key', withFields(samples.metadataSet, { Metadata: [{ Value: 'b' }] }), 'no entry of Metadata can be read'],
    [
      'metadata without a value',
      withFields(samples.metadataSet, { Metadata: [{ Key: 'a' }, { Key: 'b', Value: null }] }),
      'no entry of Metadata can be read',
    ],
    [
      'metadata with only unreadable entries',
      withFields(samples.metadataSet, { Metadata: [{ Key: 'a', Value: {} }, { Key: 'b', Value: ['c'] }, 'd', null] }),
      'no entry of Metadata can be read',
    ],
    ['missing keys', withFields(samples.metadataDeleted, { Keys: undefined }), 'Keys is required'],
    ['an empty string as keys', withFields(samples.metadataDeleted, { Keys: '' }), 'Keys is required'],
    ['a key that is an object', withFields(samples.metadataDeleted, { Keys: ['a', {}] }), 'Keys must be a list of texts'],
    ['a key that is a boolean', withFields(samples.metadataDeleted, { Keys: true }), 'Keys must be a list of texts'],
    ['missing admins', withFields(samples.adminsChanged, { Admin_Account: undefined }), 'Admin_Account is required'],
    [
      'an admin that is an object',
      withFields(samples.adminsChanged, { Admin_Account: ['a', {}] }),
      'Admin_Account must be a list of accounts',
    ],
    ['an empty admin', withFields(samples.adminsChanged, { Admin_Account: ['a', ''] }), 'Admin_Account must be a list of accounts'],
    ['an admin that is null', withFields(samples.adminsChanged, { Admin_Account: [null] }), 'Admin_Account must be a list of accounts'],
    ['an unknown opType', withFields(samples.adminsChanged, { opType: 'promote' }), 'opType must be add or delete'],
    ['a numeric opType', withFields(samples.adminsChanged, { opType: 1 }), 'opType must be add or delete'],
    ['a missing opType', withFields(samples.adminsChanged, { opType: undefined }), 'opType must be add or delete'],
  ])('reports %s as unrecognized and gives the reason', (_description, body, why) => {
    const { CallbackCommand: command } = body as { CallbackCommand: string }
    expect(translate(body)).toEqual({ kind: 'unrecognised', command, why, whyCode: 'invalid-fields' })
  })

  it('lists each validation error once, without field values', () => {
    const translated = translate(
      withFields(samples.adminsChanged, { RoomId: { secret: 'sesame' }, Admin_Account: [{ sesame: 1 }], opType: 'sesame' }),
    )
    expect(translated).toMatchObject({
      kind: 'unrecognised',
      why: 'RoomId is required; Admin_Account must be a list of accounts; opType must be add or delete',
      whyCode: 'invalid-fields',
    })
    expect(JSON.stringify(translated)).not.toContain('sesame')
  })
})

describe('callback type classification', () => {
  it.each([...otherCallbackCommands])('ignores the known callback type %s, which does not report a room change', (command) => {
    expect(translate({ CallbackCommand: command, RoomId: 7 })).toMatchObject({ kind: 'ignored' })
  })

  it.each([
    'Live.CallbackAfterFly',
    'LiveGo.Anything',
    'Group.CallbackAfterNewMemberJoin',
    'Mic.Other',
    'Room.CallbackAfterDestroyRoom',
    'toString',
  ])('reports the unknown callback type %s as unrecognized', (command) => {
    expect(translate({ CallbackCommand: command })).toEqual({
      kind: 'unrecognised',
      command,
      why: 'unknown CallbackCommand',
      whyCode: 'unknown-command',
    })
  })

  it('reports a callback as unrecognized when its query string and body have different types', () => {
    const why = 'the address names another CallbackCommand than the body'
    expect(translate(samples.ownerChanged, { command: 'Live.CallbackAfterDestroyRoom' })).toEqual({
      kind: 'unrecognised',
      command: 'Live.CallbackAfterChangeOwner',
      why,
      whyCode: 'command-mismatch',
    })
    expect(translate(samples.memberStateChanged, { command: 'Group.CallbackAfterSendMsg' })).toMatchObject({ kind: 'unrecognised', why })
    expect(translate(samples.metadataSet, { command: 'Live.CallbackAfterModifyAdmin' })).toMatchObject({ kind: 'unrecognised', why })
  })

  it('uses "unnamed" as the callback type if the type is missing or cannot be used in a stream name', () => {
    expect(translate({})).toEqual({
      kind: 'unrecognised',
      command: 'unnamed',
      why: 'CallbackCommand is required',
      whyCode: 'missing-command',
    })
    expect(translate({ CallbackCommand: 7 })).toEqual({
      kind: 'unrecognised',
      command: 'unnamed',
      why: 'CallbackCommand is required',
      whyCode: 'missing-command',
    })
    expect(translate({ CallbackCommand: '$ce-room\n' })).toMatchObject({ kind: 'unrecognised', command: 'unnamed' })
    expect(translate({ CallbackCommand: 'x'.repeat(101) })).toMatchObject({ kind: 'unrecognised', command: 'unnamed' })
  })
})

describe('the callback parser, given untrusted metadata keys', () => {
  it('treats __proto__ as an ordinary key, and keeps the last value of a repeated key', () => {
    const Metadata = [
      { Key: '__proto__', Value: 'x' },
      { Key: 'a', Value: '1' },
      { Key: 'a', Value: '2' },
    ]
    const { fact } = translateToFact(withFields(samples.metadataSet, { Metadata }))
    const stored = JSON.stringify(fact)
    expect(stored).toContain('"entries":{"__proto__":"x","a":"2"}')
    expect(JSON.stringify(JSON.parse(stored))).toBe(stored)
  })
})

describe('the callback parser, given arbitrary input', () => {
  it('preserves any metadata keys and values', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.string({ unit: 'grapheme' }), fc.string({ unit: 'grapheme' }))), (pairs) => {
        const body = withFields(samples.metadataSet, { Metadata: pairs.map(([Key, Value]) => ({ Key, Value })) })
        expect((translateToFact(body).fact.data as { entries: object }).entries).toEqual(Object.fromEntries(pairs))
      }),
      { numRuns: scaleCaseCount(1000) },
    )
  })

  it('classifies any body without throwing', async () => {
    const command = fc.constantFrom('Live.CallbackAfterCreateRoom', 'Live.CallbackAfterDestroyRoom', 'Live.CallbackAfterSetMetadata', 'x')
    const names = fc.constantFrom('RoomId', 'RoomInfo', 'EventTime', 'EventType', 'Statistic', 'Metadata', 'Keys', 'Operator_Account')
    await fc.assert(
      fc.property(command, fc.dictionary(names, fc.jsonValue()), (CallbackCommand, fields) => {
        expect(parseVendorJson(JSON.stringify(fields)).ok).toBe(true)
        expect(['fact', 'ignored', 'unrecognised']).toContain(translate({ CallbackCommand, ...fields }).kind)
      }),
      { numRuns: scaleCaseCount(2000) },
    )
  })
})
