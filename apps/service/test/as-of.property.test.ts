import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { referenceHistory } from '../../../libs/room/test/reference/history.js'
import { referenceOwned, referenceTrail } from '../../../libs/room/test/reference/owners.js'
import { referenceRoom } from '../../../libs/room/test/reference/room.js'
import { openRoomIndex, type RoomIndex } from '#index'
import type { EventStore, JsonObject } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { createEmbeddedProjections, projectionDefinitions, type Projections } from '#store/projections'
import { isFact, type RecordedFact, type AsOf } from '#room'
import { SerializedJson } from '#formats'
import { createPageCache, createRoomLedger, isRefusal, type Refusal, type RoomLedger } from '#ledger'
import { GetOwnerTrailHandler, GetOwnerTrailQuery } from '../src/rooms/queries/get-owner-trail.handler.js'
import { GetRoomHistoryHandler, GetRoomHistoryQuery } from '../src/rooms/queries/get-room-history.handler.js'
import { GetRoomHandler, GetRoomQuery } from '../src/rooms/queries/get-room.handler.js'
import { ListOwnershipsHandler, ListOwnershipsQuery } from '../src/rooms/queries/list-ownerships.handler.js'
import { alwaysConsistent } from './always-consistent.js'
import { generateRandomLedgers, type RandomLedger } from './random-ledgers.js'

describe('what is seen from another time', () => {
  const seed = Date.now() % 2 ** 31
  const all = generateRandomLedgers(1000, seed)
  let folder: string
  let store: EventStore
  let directory: RoomIndex
  let projections: Projections
  let ledger: RoomLedger

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'room-ledger-as-of-'))
    store = await openSqliteEventStore(join(folder, 'store.db'))
    const append = ({ roomId, events }: RandomLedger) =>
      store.append(
        `room-${roomId}`,
        events.map(({ id, type, data, metadata }) => ({
          id,
          type,
          data: data as unknown as JsonObject,
          metadata: metadata as unknown as JsonObject,
        })),
        'noStream',
      )
    const results = await Promise.all(all.filter(({ events }) => events.length > 0).map(append))
    if (results.some(({ ok }) => !ok)) {
      throw new Error('the ledgers could not be written')
    }
    directory = await openRoomIndex({ store, file: join(folder, 'directory.db') })
    projections = createEmbeddedProjections(store, projectionDefinitions)
    ledger = createRoomLedger(store, { sdkAppId: 1, now: () => new Date().toISOString() })
    await directory.start()
    await directory.catchUp(60_000)
  })
  afterAll(async () => {
    await directory.stop()
    await store.close()
    await rm(folder, { recursive: true, force: true })
  })

  /** Why it was refused instead of an answer. */
  const asked = async <T>(answer: Promise<T>): Promise<Exclude<T, Refusal> | string> => {
    const given = await answer
    return isRefusal(given) ? given.refused : (given as Exclude<T, Refusal>)
  }
  const parsed = <T>(answer: SerializedJson<T> | Refusal): T | Refusal => (answer instanceof SerializedJson ? answer.parse() : answer)
  /** The facts known from there. */
  const known = ({ events, standpoint: { knownAt } }: RandomLedger): RecordedFact[] =>
    events.filter(isFact).filter(({ metadata }) => knownAt === undefined || metadata.recordedAt <= knownAt)
  /** What is answered where nothing had happened, as far as it was known; undefined: something had. A room that never was there is not known at all. */
  const nothing = (one: RandomLedger): string | undefined => {
    if (!referenceRoom(one.events.filter(isFact))) {
      return 'unknown-room'
    }
    return referenceHistory(known(one), one.standpoint.at).length === 0 ? 'room-not-known-at' : undefined
  }
  const check = async (expectOf: (one: RandomLedger) => Promise<void>) => {
    for (const one of all) {
      await expectOf(one).catch((error: unknown) => {
        throw new Error(`seed ${seed}, ${one.roomId} from ${JSON.stringify(one.standpoint)}:\n${JSON.stringify(one.events)}`, {
          cause: error,
        })
      })
    }
  }

  it('given 1,000 ledgers, when a room is asked for, then it is what the contract says of what was known', async () => {
    const rooms = new GetRoomHandler(ledger, alwaysConsistent)
    await check(async (one) => {
      const answer = await asked(rooms.execute(new GetRoomQuery(one.roomId, one.standpoint)))
      const expected = referenceRoom(known(one), one.standpoint.at)
      const { cause: destroyCause, ...room } = { cause: undefined, ...expected?.room }
      const whole = expected ? { ...room, destroyCause } : (nothing(one) ?? 'room-not-known-at')
      expect({ answer }).toMatchObject({ answer: whole })
      expect(inOrder(Object(answer).uncertain ?? [])).toEqual(inOrder(expected?.lacks ?? []))
    })
  })

  it('given 1,000 ledgers, when the owners are asked for, then the trail is what the contract says of what was known', async () => {
    const owners = new GetOwnerTrailHandler(projections, ledger, directory, createPageCache(), alwaysConsistent)
    await check(async (one) => {
      const answer = await asked(owners.execute(new GetOwnerTrailQuery(one.roomId, one.standpoint)).then(parsed))
      const { items, gaps } = referenceTrail(known(one), one.standpoint.at)
      expect({ answer }).toMatchObject({ answer: nothing(one) ?? { items, gaps, continuous: gaps.length === 0 } })
    })
  })

  it('given 1,000 ledgers, when a history is asked for, then its entries stand among the others as the contract says', async () => {
    const histories = new GetRoomHistoryHandler(projections, ledger, directory, createPageCache(), alwaysConsistent)
    const readAll = async (roomId: string, params: object) => {
      const items: object[] = []
      let cursor: string | null = null
      do {
        const query = { limit: 4, include: 'operations', ...params, ...(cursor !== null && { cursor }) } as const
        const page = await histories.execute(new GetRoomHistoryQuery(roomId, query))
        if (isRefusal(page)) {
          return page
        }
        items.push(...page.parse().items)
        cursor = page.parse().nextCursor
      } while (cursor !== null)
      return items as { eventId: string; changes: object[] }[]
    }
    await check(async (one) => {
      const { at: T = '9', knownAt: K = '9' } = one.standpoint
      const calls = one.events.filter((event) => !isFact(event) && event.metadata.recordedAt <= K && event.metadata.occurredAt <= T)
      const entries = referenceHistory(known(one), one.standpoint.at)
      const answer = await asked(readAll(one.roomId, one.standpoint))
      const shown = Array.isArray(answer) ? answer.map((entry) => ({ ...entry, changes: inOrder(entry.changes) })) : answer
      const expected = [...entries, ...calls.map(({ id, revision }) => ({ eventId: id, revision, changes: [] }))]
        .toSorted((a, b) => a.revision - b.revision)
        .map((entry) => ({ ...entry, changes: inOrder(entry.changes) }))
      expect({ shown }).toMatchObject({ shown: nothing(one) ?? expected })
    })
  })

  it('given 1,000 ledgers, when ownerships are asked for, then they are those of what was known, and with a time those that hold then, or may', async () => {
    const ownerships = new ListOwnershipsHandler(directory, ledger, alwaysConsistent)
    const readAll = async (account: string, params: AsOf) => {
      const items: object[] = []
      let cursor: string | null = null
      do {
        const page = await ownerships.execute(new ListOwnershipsQuery(account, { limit: 3, ...params, ...(cursor !== null && { cursor }) }))
        if (isRefusal(page)) {
          throw new Error(page.refused)
        }
        items.push(...page.items)
        cursor = page.nextCursor
      } while (cursor !== null)
      return items as { roomId: string; life: number; eventId: string; certain?: boolean }[]
    }
    await check(async ({ group, standpoint, roomId }) => {
      const account = `${['anna', 'ben', 'carla'][Number(roomId.slice(-1)) % 3]}-${group}`
      const answer = (await readAll(account, standpoint)).map(({ roomId: room, life, eventId, certain }) => ({
        room,
        life,
        eventId,
        certain,
      }))
      const expected = all
        .filter((other) => other.group === group)
        .flatMap((other) => {
          const facts = known({ ...other, standpoint })
          const owned =
            standpoint.at === undefined
              ? referenceTrail(facts).items.filter(({ to }) => to === account)
              : referenceOwned(facts, account, standpoint.at)
          return owned.map((item) => ({
            room: other.roomId,
            life: item.life,
            eventId: item.eventId,
            certain: 'certain' in item ? item.certain : undefined,
          }))
        })
      expect(inOrder(answer)).toEqual(inOrder(expected))
      expect(answer.map(({ room }) => room)).toEqual(answer.map(({ room }) => room).toSorted())
    })
  })
})

const inOrder = (items: readonly object[]): string[] => items.map((item) => JSON.stringify(item, keysSorted)).toSorted()
const keysSorted = (_key: string, value: unknown): unknown =>
  value && typeof value === 'object' && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
    : value
