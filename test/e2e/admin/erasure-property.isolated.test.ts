import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { scaleCaseCount } from '../../support/runner/random-cases.js'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const giftCommand = 'Live.CallbackAfterSendGift'

interface Room {
  readonly roomId: string
  readonly owners: readonly string[]
  readonly roomName: string
  readonly coverUrl: string
  readonly metadata: string
  readonly giftSender: string
}

interface ExportedEvent {
  readonly id: string
  readonly stream: string
  readonly data: Record<string, unknown>
  readonly metadata: { readonly actor: { readonly id: string }; readonly callback?: { readonly body: string }; readonly erasure?: object }
}

/** Generates rooms in which the account, a longer account that starts with it, and two unrelated accounts take every role. */
const arbitraryRooms = (account: string): fc.Arbitrary<readonly Room[]> => {
  const people = [account, `${account}_2`, 'ben', 'carla']
  const arbitraryRoom = (suffix: string, owners: fc.Arbitrary<readonly string[]>): fc.Arbitrary<Room> =>
    fc.record({
      roomId: fc.constantFrom(`room-${suffix}`, `r_${account}_${suffix}`, `r${account}x${suffix}`),
      owners,
      roomName: fc.constantFrom('Evening show', `Episode ${account}`),
      coverUrl: fc.constantFrom('https://cdn.test/a.png', `https://cdn.test/${encodeURIComponent(account)}/a.png`),
      metadata: fc.constantFrom('plain', JSON.stringify({ guest: /^\d+$/.test(account) ? Number(account) : account })),
      giftSender: fc.constantFrom(...people),
    })
  const anyOwners = fc.shuffledSubarray(people, { minLength: 1, maxLength: 3 })
  const otherOwners = fc.shuffledSubarray(people.slice(1), { minLength: 1 })
  const ownerChains = [fc.constant([account]), otherOwners, otherOwners, anyOwners, anyOwners, anyOwners]
  return fc.tuple(...ownerChains.map((owners, index) => arbitraryRoom('abcdef'[index]!, owners)))
}

const toCallbacks = ({ roomId: RoomId, owners, roomName, coverUrl, metadata, giftSender }: Room, startMs: number): readonly object[] => {
  const bodies = [
    ['CreateRoom', { RoomInfo: { RoomId, Owner_Account: owners[0], RoomName: roomName }, Operator_Account: owners[0] }],
    ['UpdateRoomInfo', { RoomInfo: { RoomId, RoomName: `${roomName}!`, CoverURL: coverUrl }, Operator_Account: 'moderator' }],
    ['SetMetadata', { RoomId, Metadata: [{ Key: 'guests', Value: metadata }], Operator_Account: 'moderator' }],
    ['SendGift', { RoomId, Operator_Account: /^\d+$/.test(giftSender) ? Number(giftSender) : giftSender, Count: 1 }],
    ...owners
      .slice(1)
      .map((owner, index) => ['ChangeOwner', { RoomId, OriginalOwner_Account: owners[index], CurrentOwner_Account: owner }] as const),
    ['DestroyRoom', { RoomId, EventType: 'DestroyBySystem' }],
  ] as const
  return bodies.map(([name, body], index) => ({ CallbackCommand: `Live.CallbackAfter${name}`, EventTime: startMs + index * 1000, ...body }))
}

const readExport = async ({ url, secret }: World, query = ''): Promise<readonly ExportedEvent[]> => {
  const response = await fetch(`${url}/v1/audit/export${query}`, { headers: { authorization: `Bearer ${secret}` } })
  const lines = (await response.text()).trim().split('\n')
  return lines.slice(1, -1).map((line) => JSON.parse(line).content)
}

/** Lists the primitive values in JSON, each with the name of its field. */
const listValues = (value: unknown, field = ''): (readonly [field: string, text: string])[] =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).flatMap(([key, inner]) => listValues(inner, Array.isArray(value) ? field : key))
    : [[field, String(value)]]

/** Maps the text fields of events and callback bodies to the names that a dry run uses. */
const mentionFields: Readonly<Record<string, string>> = {
  roomId: 'roomId',
  RoomId: 'roomId',
  roomName: 'roomName',
  RoomName: 'roomName',
  coverUrl: 'coverUrl',
  CoverURL: 'coverUrl',
  guests: 'metadata.guests',
  Value: 'metadata.guests',
}

const checkErasure = async (world: World, account: string, rooms: readonly Room[]): Promise<void> => {
  const get = async (path: string) => (await world.api('get', path).expect(200)).body
  const wordPattern = new RegExp(`(?<![A-Za-z0-9])${account.replace(/[.+]/g, '\\$&')}(?![A-Za-z0-9])`)
  const containsAccount = (text: string): boolean => wordPattern.test(decodeURIComponent(text).replaceAll('erased:1', ''))
  const keepsMentions = Buffer.byteLength(account) < 8

  const startMs = Date.now() - 3_600_000
  const lines = rooms.flatMap((room, index) => toCallbacks(room, startMs + index * 60_000)).map((body) => JSON.stringify(body))
  const importAll = async (): Promise<readonly string[]> => {
    const { body } = await world.api('post', '/v1/callbacks/import').send({ lines }).expect(200)
    return body.results.map(({ result }: { result: string }) => result)
  }
  await importAll()
  // The room index can lag behind an import.
  await eventually(
    () => get('/v1/broadcasts?status=ended'),
    ({ items }) => items.length === rooms.length,
  )

  const otherRooms = rooms.filter(({ owners }) => !owners.includes(account))
  const unaffectedRooms = otherRooms.filter(
    ({ roomId, roomName, coverUrl, metadata }) => keepsMentions || ![roomId, roomName, coverUrl, metadata].some(containsAccount),
  )
  const readOtherPeople = async () => {
    const paths = unaffectedRooms.flatMap(({ roomId }) =>
      ['', '/owners', '/history'].map((part) => `/v1/rooms/${encodeURIComponent(roomId)}${part}`),
    )
    const { items } = await get('/v1/broadcasts/summary?by=owner')
    const totals = items.filter((item: object) => !Object.values(item).some((value) => value === account || value === 'erased:1'))
    return { rooms: await Promise.all(paths.map(get)), totals: new Set(totals) }
  }
  const otherPeopleBefore = await readOtherPeople()
  const subjectQuery = `?subject=${encodeURIComponent(account)}`
  const subjectEvents = await readExport(world, subjectQuery)
  expect(await downloadAndVerifyExport(world, subjectQuery)).toMatchObject({ ok: true })
  const checkpoint = (await world.api('get', '/v1/audit/checkpoints/latest').expect(200)).text

  const request = { account, reason: 'Requested', mentions: keepsMentions ? 'keep' : 'replace' }
  const { body: preview } = await world.api('post', '/v1/erasures?dryRun=true').send(request).expect(200)
  const { body: erasure } = await world.api('post', '/v1/erasures').send(request).expect(202)
  const { items: mentions, ...mentionCounts } = preview.mentions
  expect(erasure).toMatchObject({ rooms: preview.rooms, events: preview.events, mentions: mentionCounts, remaining: preview.remaining })
  expect(mentionCounts).toEqual({ total: mentions.length, kept: keepsMentions ? mentions.length : 0 })
  expect(await readOtherPeople()).toEqual(otherPeopleBefore)
  expect(await downloadAndVerifyExport(world, '', checkpoint)).toMatchObject({ ok: true, findings: [] })

  const events = (await readExport(world)).filter(({ metadata }) => metadata.callback)
  const erasedEvents = events.filter(({ metadata }) => metadata.erasure)
  expect(erasedEvents).toHaveLength(subjectEvents.length)
  for (const { data, metadata } of events) {
    const values = listValues([data, { account: metadata.actor.id }, JSON.parse(metadata.callback!.body || '{}')])
    // The dry run lists a room under the ID that it had before the erasure renamed it.
    const roomId = values.find(([field]) => field === 'roomId' || field === 'RoomId')?.[1].replace('erased:1', account)
    for (const [field, text] of values) {
      if (/account$|^(owner|from|to)$/i.test(field)) {
        expect(text).not.toBe(account)
      } else if (field in mentionFields && containsAccount(text)) {
        expect(keepsMentions ? mentions : []).toContainEqual(expect.objectContaining({ roomId, field: mentionFields[field] }))
      }
      if (field === 'guests' && text.startsWith('{')) {
        expect(() => JSON.parse(text)).not.toThrow()
      }
    }
  }
  const soleOwnerRoomId = rooms[0]!.roomId.replace(wordPattern, 'erased:1')
  expect(await get(`/v1/rooms/${encodeURIComponent(soleOwnerRoomId)}`)).toMatchObject({
    owner: 'erased:1',
    info: { roomName: null, coverUrl: null },
  })

  const results = await importAll()
  expect(results.filter((result) => result === 'erased')).toHaveLength(erasedEvents.length)
  expect((await readExport(world)).filter(({ metadata }) => metadata.callback)).toEqual(events)
}

it.each(['1', '10086', 'live', 'siti.rahma@example.org', '+6281234567890', '张三', '张三丰', 'user_1001'])(
  'erasing %s does not change responses about other people, and leaves behind only the mentions that the dry run listed',
  async (account) => {
    const property = fc.property(arbitraryRooms(account), async (rooms) => {
      const world = await createWorld({ LIVE_CALLBACK_KEEP: giftCommand })
      try {
        await checkErasure(world, account, rooms)
      } finally {
        await world.close()
      }
    })
    await fc.assert(property, { numRuns: scaleCaseCount(2), endOnFailure: true })
  },
)
