import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { referenceHistory } from '../../../../libs/room/test/reference/history.js'
import { referenceOwnerships, referenceTrail } from '../../../../libs/room/test/reference/owners.js'
import { referenceRoom } from '../../../../libs/room/test/reference/room.js'
import { openRoomIndex, type RoomIndex } from '#index'
import type { EventStore, JsonObject } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { createEmbeddedProjections, projectionDefinitions, type Projections } from '#store/projections'
import { isFact, type RecordedFact, type PointInTimeFilter } from '#room'
import { SerializedJson } from '#formats'
import { createPageCache, createRoomLedger, isRefusal, type Refusal, type RoomLedger } from '#ledger'
import { GetOwnerTrailHandler, GetOwnerTrailQuery } from '../../src/rooms/queries/get-owner-trail.handler.js'
import { GetRoomHistoryHandler, GetRoomHistoryQuery } from '../../src/rooms/queries/get-room-history.handler.js'
import { GetRoomHandler, GetRoomQuery } from '../../src/rooms/queries/get-room.handler.js'
import { ListOwnershipsHandler, ListOwnershipsQuery } from '../../src/rooms/queries/list-ownerships.handler.js'
import { generateRandomLedgers, type RandomLedger } from '../support/random-ledgers.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'
import { testSeed } from '../../../../test/support/runner/random-cases.js'

describe('a point-in-time query on 1,000 random ledgers', async () => {
  const seed = testSeed
  const samples = await generateRandomLedgers(1000, seed)
  let tempDir: string
  let store: EventStore
  let roomIndex: RoomIndex
  let projections: Projections
  let ledger: RoomLedger

  beforeAll(async () => {
    tempDir = await mkdtemp(join(tmpdir(), 'room-ledger-as-of-'))
    store = withRawView(await openSqliteEventStore(join(tempDir, 'store.db')))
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
    const results = await Promise.all(samples.filter(({ events }) => events.length > 0).map(append))
    if (results.some(({ ok }) => !ok)) {
      throw new Error('the ledgers could not be written')
    }
    roomIndex = await openRoomIndex({ store, file: join(tempDir, 'directory.db') })
    projections = createEmbeddedProjections(store, projectionDefinitions)
    ledger = createRoomLedger(store, { sdkAppId: 1, now: () => new Date().toISOString() }, undefined, { factsPerSegment: 2 })
    await roomIndex.start()
    await roomIndex.catchUp(60_000)
  })
  afterAll(async () => {
    await roomIndex.stop()
    await store.close()
    await rm(tempDir, { recursive: true, force: true })
  })

  /** Returns the result, or the error code if the query was rejected. */
  const unwrap = async <T>(result: Promise<T>): Promise<Exclude<T, Refusal> | string> => {
    const value = await result
    return isRefusal(value) ? value.refused : (value as Exclude<T, Refusal>)
  }
  const parseResult = <T>(result: SerializedJson<T> | Refusal): T | Refusal => (result instanceof SerializedJson ? result.parse() : result)
  /** Returns the facts that had been recorded by `knownAt`. */
  const getKnownFacts = ({ events, asOf: { knownAt } }: RandomLedger): RecordedFact[] =>
    events.filter(isFact).filter(({ metadata }) => knownAt === undefined || metadata.recordedAt <= knownAt)
  /** Returns the expected error code if the room never existed or had no known events at that time. Otherwise, returns undefined. */
  const getExpectedRefusal = (sample: RandomLedger): string | undefined => {
    if (!referenceRoom(sample.events.filter(isFact))) {
      return 'unknown-room'
    }
    return referenceHistory(getKnownFacts(sample), sample.asOf.at).length === 0 ? 'room-not-known-at' : undefined
  }
  const checkEverySample = async (assertSample: (sample: RandomLedger) => Promise<void>) => {
    for (const sample of samples) {
      await assertSample(sample).catch((error: unknown) => {
        throw new Error(`seed ${seed}, ${sample.roomId} from ${JSON.stringify(sample.asOf)}:\n${JSON.stringify(sample.events)}`, {
          cause: error,
        })
      })
    }
  }

  it('returns the same room as the reference model', async () => {
    const handler = new GetRoomHandler(ledger)
    await checkEverySample(async (sample) => {
      const result = await unwrap(handler.execute(new GetRoomQuery(sample.roomId, sample.asOf)))
      const expected = referenceRoom(getKnownFacts(sample), sample.asOf.at)
      const { cause: destroyCause, ...room } = { cause: undefined, ...expected?.room }
      const expectedResult = expected ? { ...room, destroyCause } : (getExpectedRefusal(sample) ?? 'room-not-known-at')
      expect({ result }).toMatchObject({ result: expectedResult })
      expect(toSortedJson(Object(result).uncertain ?? [])).toEqual(toSortedJson(expected?.uncertainties ?? []))
    })
  })

  it('returns the same owner trail as the reference model', async () => {
    const handler = new GetOwnerTrailHandler(store, projections, ledger, createPageCache())
    await checkEverySample(async (sample) => {
      const result = await unwrap(handler.execute(new GetOwnerTrailQuery(sample.roomId, sample.asOf)).then(parseResult))
      const { items, gaps } = referenceTrail(getKnownFacts(sample), sample.asOf.at)
      expect({ result }).toMatchObject({ result: getExpectedRefusal(sample) ?? { items, gaps, continuous: gaps.length === 0 } })
    })
  })

  it('returns the same history as the reference model, in recorded order', async () => {
    const handler = new GetRoomHistoryHandler(projections, ledger, createPageCache())
    const readAll = async (roomId: string, params: object) => {
      const items: object[] = []
      let cursor: string | null = null
      do {
        const query = { limit: 4, include: 'operations', ...params, ...(cursor !== null && { cursor }) } as const
        const page = await handler.execute(new GetRoomHistoryQuery(roomId, query))
        if (isRefusal(page)) {
          return page
        }
        items.push(...page.parse().items)
        cursor = page.parse().nextCursor
      } while (cursor !== null)
      return items as { eventId: string; changes: object[] }[]
    }
    await checkEverySample(async (sample) => {
      const { at: maxOccurredAt = '9', knownAt: maxRecordedAt = '9' } = sample.asOf
      const operationEvents = sample.events.filter(
        (event) => !isFact(event) && event.metadata.recordedAt <= maxRecordedAt && event.metadata.occurredAt <= maxOccurredAt,
      )
      const entries = referenceHistory(getKnownFacts(sample), sample.asOf.at)
      const result = await unwrap(readAll(sample.roomId, sample.asOf))
      const shown = Array.isArray(result) ? result.map((entry) => ({ ...entry, changes: toSortedJson(entry.changes) })) : result
      const expected = [...entries, ...operationEvents.map(({ id, revision }) => ({ eventId: id, revision, changes: [] }))]
        .toSorted((a, b) => a.revision - b.revision)
        .map((entry) => ({ ...entry, changes: toSortedJson(entry.changes) }))
      expect({ shown }).toMatchObject({ shown: getExpectedRefusal(sample) ?? expected })
    })
  })

  it('returns the same ownership periods as the reference model, including uncertain ones', async () => {
    const handler = new ListOwnershipsHandler(roomIndex, ledger)
    const readAll = async (account: string, params: PointInTimeFilter) => {
      const items: object[] = []
      let cursor: string | null = null
      do {
        const page = await handler.execute(new ListOwnershipsQuery(account, { limit: 3, ...params, ...(cursor !== null && { cursor }) }))
        if (isRefusal(page)) {
          throw new Error(page.refused)
        }
        items.push(...page.items)
        cursor = page.nextCursor
      } while (cursor !== null)
      return items as { roomId: string; life: number; eventId: string; certain?: boolean }[]
    }
    await checkEverySample(async ({ group, asOf, roomId }) => {
      const account = `${['anna', 'ben', 'carla'][Number(roomId.slice(-1)) % 3]}-${group}`
      const result = (await readAll(account, asOf)).map(({ roomId: room, life, eventId, certain }) => ({
        room,
        life,
        eventId,
        certain,
      }))
      const expected = samples
        .filter((otherSample) => otherSample.group === group)
        .flatMap((otherSample) => {
          const facts = getKnownFacts({ ...otherSample, asOf })
          const ownerships =
            asOf.at === undefined
              ? referenceTrail(facts).items.filter(({ to }) => to === account)
              : referenceOwnerships(facts, account, asOf.at)
          return ownerships.map((item) => ({
            room: otherSample.roomId,
            life: item.life,
            eventId: item.eventId,
            certain: 'certain' in item ? item.certain : undefined,
          }))
        })
      expect(toSortedJson(result)).toEqual(toSortedJson(expected))
      expect(result.map(({ room }) => room)).toEqual(result.map(({ room }) => room).toSorted())
    })
  })
})

const toSortedJson = (items: readonly object[]): string[] => items.map((item) => JSON.stringify(item, sortKeys)).toSorted()
const sortKeys = (_key: string, value: unknown): unknown =>
  value && typeof value === 'object' && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
    : value
