import { createHash } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { translateToFact, translate } from './support/callback.js'
import * as samples from './support/samples.js'

describe("the callback parser, given the vendor's documented samples", () => {
  it('translates a room creation callback to RoomCreated', () => {
    expect(translateToFact(samples.created)).toMatchObject({
      kind: 'fact',
      roomId: 'tandy-test-rest',
      occurredAt: '2023-12-26T11:25:22.780Z',
      timeSource: 'eventTime',
      actor: { kind: 'account', id: 'admin' },
      fact: {
        type: 'RoomCreated',
        data: {
          roomId: 'tandy-test-rest',
          owner: 'user3',
          info: {
            roomName: 'tandy-test-rest',
            maxMemberCount: 300,
            isMessageDisabled: true,
            coverUrl: 'cover url',
            category: [1, 2],
            isPublicVisible: true,
            takeSeatMode: 'ApplyToTake',
            roomType: 'Live',
            isSeatEnabled: true,
            maxSeatCount: 16,
            customInfo: 'custom123',
          },
        },
      },
    })
  })

  it('translates an update callback to RoomUpdated with only the fields that were sent', () => {
    expect(translateToFact(samples.updated).fact).toEqual({
      type: 'RoomUpdated',
      data: {
        roomId: 'live-room',
        info: {
          roomName: 'rname-123',
          maxMemberCount: 300,
          isMessageDisabled: false,
          coverUrl: 'https://xxxx.png',
          category: [1, 2, 3],
          activityStatus: 1,
          isPublicVisible: false,
          takeSeatMode: 'ApplyToTake',
          customInfo: 'custom123',
        },
      },
    })
  })

  it('translates an owner change to OwnerChanged', () => {
    expect(translateToFact(samples.ownerChanged).fact).toEqual({
      type: 'OwnerChanged',
      data: { roomId: 'room_id', from: 'user1', to: 'user2' },
    })
  })

  it('translates a room destruction callback and preserves every digit of a numeric owner ID', () => {
    expect(translateToFact(samples.destroyed).fact).toEqual({
      type: 'RoomDestroyed',
      data: {
        roomId: 'tandy-test-rest',
        cause: 'DestroyByUser',
        statistics: { totalViewers: 0, totalGiftsSent: 0, totalGiftCoins: 0, totalUniqueGiftSenders: 0, totalLikesReceived: 0 },
        lastInfo: {
          owner: '144115216631667826',
          viewCount: 0,
          roomName: 'live name',
          roomType: 'Live',
          isSeatEnabled: true,
          takeSeatMode: 'FreeToTake',
          maxMemberCount: 400,
          maxSeatCount: 4,
          category: [1, 2, 3],
          customInfo: '',
          isMessageDisabled: false,
          coverUrl: 'cover url',
          activityStatus: 0,
          isPublicVisible: false,
          backgroundUrl: 'background url',
          isUnlimitedRoomEnabled: true,
        },
      },
    })
  })

  it('translates a real callback that reports an automatic room destruction and has no Category or Statistic field', () => {
    const { fact, actor, occurredAt } = translateToFact(samples.destroyedInProduction)
    expect(actor).toEqual({ kind: 'system', id: '@TIM#SYSTEM' })
    expect(occurredAt).toBe('2025-09-04T11:41:01.775Z')
    expect(fact.data).toMatchObject({ roomId: '436', cause: 'DestroyBySystem', lastInfo: { owner: '10100015411', viewCount: 1 } })
    expect(fact.data).not.toHaveProperty('statistics')
    expect(fact.data).not.toHaveProperty('lastInfo.category')
  })

  it('translates the callbacks for setting and deleting metadata', () => {
    expect(translateToFact(samples.metadataSet).fact).toEqual({
      type: 'RoomMetadataSet',
      data: { roomId: 'live-room1111', entries: { key1: 'value1', key2: 'value2' } },
    })
    expect(translateToFact(samples.metadataDeleted).fact).toEqual({
      type: 'RoomMetadataDeleted',
      data: { roomId: 'live-room1111', keys: ['key1', 'key2'] },
    })
  })

  it('translates an admin change to RoomAdminsChanged', () => {
    expect(translateToFact(samples.adminsChanged).fact).toEqual({
      type: 'RoomAdminsChanged',
      data: { roomId: 'room_id', change: 'add', admins: ['user1', 'user2'] },
    })
  })

  it('ignores a member callback', () => {
    expect(translate(samples.memberStateChanged)).toEqual({ kind: 'ignored', command: 'Live.CallbackAfterMemberStateChanged' })
  })
})

describe('the stored copy of a callback', () => {
  it('contains the exact body, its hash, and the sender', () => {
    const bytes = Buffer.from(`\uFEFF${samples.destroyed}`)
    const { callback } = translateToFact(samples.destroyed, {
      body: bytes,
      clientIp: '127.0.0.1',
      optPlatform: 'RESTAPI',
      receivedFrom: '198.51.100.7',
    })
    expect(Buffer.from(callback.body).equals(bytes)).toBe(true)
    expect(callback).toEqual({
      command: 'Live.CallbackAfterDestroyRoom',
      clientIp: '127.0.0.1',
      optPlatform: 'RESTAPI',
      receivedFrom: '198.51.100.7',
      bodySha256: createHash('sha256').update(bytes).digest('hex'),
      contentSha256: expect.stringMatching(/^[0-9a-f]{64}$/),
      body: `\uFEFF${samples.destroyed}`,
    })
  })

  it('omits values that were not sent', () => {
    expect(Object.keys(translateToFact(samples.created).callback)).toEqual([
      'command',
      'receivedFrom',
      'bodySha256',
      'contentSha256',
      'body',
    ])
  })
})
