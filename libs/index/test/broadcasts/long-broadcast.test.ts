import { StatementSync } from 'node:sqlite'
import * as fc from 'fast-check'
import { describe, expect, it, vi } from 'vitest'
import { createReadModelFile } from '#index/projectors'
import { replayOnAirEvents } from '#room'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createBroadcastDetailsReader } from '../../src/broadcasts/broadcast-details.js'
import { createBroadcastReader } from '../../src/broadcasts/broadcasts.js'
import { createIndexer } from '../../src/indexing/indexer.js'
import { createOnAirReader } from '../../src/on-air/on-air-reader.js'
import { createActionLookup } from '../../src/on-air/room-actions.js'
import { roomIndexSchema } from '../../src/schema/schema.js'
import { getPageItems, readAllPages } from '../support/open.js'
import { at, created, destroyed, ownerChanged, roomEvent, updated } from '../support/room-events.js'

const now = Date.parse(at(100_000))
const seat = (index, account) => ({ type: 'SeatsChanged', data: { roomId: 'show', seats: [{ index, account }] } })
const presence = (account, cause) => {
  const online = cause === 'Enter' || cause === 'HeartbeatRecover'
  return { type: 'PresenceChanged', data: { roomId: 'show', accounts: [account], online, cause } }
}
const metadataSet = { type: 'RoomMetadataSet', data: { roomId: 'show', entries: { song: '1' } } }
const actAs = (id) => ({ actor: { kind: 'account', id } })
const isOnAirEvent = ({ type }) => type === 'SeatsChanged' || type === 'PresenceChanged'

/** Indexes the room `show`, which anna creates at second 0. */
const openShow = async () => {
  const store = createMemoryStore({ alwaysDeduplicates: false })
  const db = createReadModelFile(':memory:', roomIndexSchema)
  const reader = createBroadcastReader(db)
  let indexer = createIndexer(db, { store, file: ':memory:' })
  const append = async (events) => {
    const after = await store.head()
    for (const event of events) {
      await store.append(isOnAirEvent(event) ? 'onAir-show' : 'room-show', [event], 'any')
    }
    return Array.fromAsync(store.readAll({ after }))
  }
  const record = async (...events) => indexer.writeBatch(await append(events))
  await record(roomEvent(created('show', 'anna'), 0))
  return {
    db,
    store,
    append,
    record,
    getIndexer: () => indexer,
    restart: () => void (indexer = createIndexer(db, { store, file: ':memory:' })),
    listBroadcasts: () => getPageItems(reader.listBroadcasts({ limit: 99, sort: 'startedAt' }, now)),
    listPeriods: () => readAllPages((cursor) => createOnAirReader(db).listOnAirPeriods('show', { limit: 5_000, cursor })),
    sumByOwner: () => {
      const calculation = reader.sumBroadcasts('owner', [{ key: '', from: 0, to: now + 1 }], now)
      for (let step = calculation.next(); ; step = calculation.next()) {
        if (step.done) {
          return step.value
        }
      }
    },
  }
}

/** Guests take seat 1 in turn, one each second. Every tenth loses the connection and never returns. */
const buildGuestEvents = (count: number) =>
  Array.from({ length: count }, (_, n) => [
    roomEvent(seat(1, `guest-${n}`), n + 1),
    n % 10 === 0 ? roomEvent(presence(`guest-${n}`, 'HeartbeatInterrupt'), n + 1.5) : [],
  ]).flat(2)

/** Reports a free seat often enough to move the checkpoint past the earlier events. It takes 11 s. */
const buildIdleEvents = (second: number) => Array.from({ length: 110 }, (_, n) => roomEvent(seat(9, null), second + n / 10))

/** Counts the statements that a task runs, and the rows and bytes that they read and write. */
const measureWork = async (task) => {
  using all = vi.spyOn(StatementSync.prototype, 'all')
  using run = vi.spyOn(StatementSync.prototype, 'run')
  await task()
  return {
    queries: all.mock.calls.length,
    rowsRead: all.mock.results.flatMap(({ value }) => value).length,
    bytesWritten: run.mock.calls.flat().reduce((sum, value) => sum + (value?.length ?? 0), 0),
  }
}

/** Compares every view of the broadcasts with a replay of all events in one go. */
const expectFullReplay = async (show) => {
  const events = await Array.fromAsync(show.store.readStream('onAir-show'))
  const broadcasts = show.listBroadcasts()
  const periods = []
  for (const [index, broadcast] of broadcasts.entries()) {
    const previous = broadcasts[index - 1]
    const life = { ...broadcast, previousEnd: previous?.endedAt ?? previous?.endedWithin?.by }
    const owners = broadcast.owners.flatMap(({ account }) => account ?? [])
    const expected = replayOnAirEvents(life, events, owners, createActionLookup(show.db)('show'))
    expect(broadcast.onAirWarnings).toEqual(expected.warnings)
    expect(createBroadcastDetailsReader(show.db).readBroadcastDetails('show', broadcast.life).onAirPeriods).toEqual(expected.periods ?? [])
    periods.push(...(expected.periods ?? []).map((period) => ({ life: broadcast.life, ...period })))
  }
  expect(show.listPeriods()).toEqual(periods)
  const onAir = broadcasts.flatMap((broadcast) => broadcast.onAir ?? [])
  for (const { key, onAirSeconds } of show.sumByOwner()) {
    expect(onAirSeconds).toBeCloseTo(onAir.reduce((sum, { account, seconds }) => sum + (account === key ? seconds : 0), 0))
  }
}

describe('the index of a broadcast that never ends', () => {
  it.each([
    ['a seat', (second) => roomEvent(seat(2, `late-${second}`), second)],
    ['a seat that is 10 s late', (second) => roomEvent(seat(2, `late-${second}`), second - 10)],
    ['a presence report', (second) => roomEvent(presence('anna', second % 2 ? 'HeartbeatInterrupt' : 'HeartbeatRecover'), second)],
    ['metadata', (second) => roomEvent(metadataSet, second)],
    ['metadata from a guest who lost the connection', (second) => roomEvent(metadataSet, second, actAs('guest-0'))],
    ['a new name', (second) => roomEvent(updated('show', { roomName: String(second) }), second)],
  ])('works at most twice as much for %s after 3,000 seat changes as after 200', async (_, buildEvent) => {
    const measureAfter = async (count) => {
      const show = await openShow()
      await show.record(...buildGuestEvents(count))
      return measureWork(async () => {
        for (let second = count + 1; second <= count + 5; second += 1) {
          await show.record(buildEvent(second))
        }
      })
    }

    const [short, long] = [await measureAfter(200), await measureAfter(3_000)]

    for (const name of Object.keys(long)) {
      expect(long[name], name).toBeLessThanOrEqual(2 * short[name])
    }
  })

  it('gains a warning from a late action between two old reports', async () => {
    const show = await openShow()
    await show.record(roomEvent(presence('guest-0', 'Kicked'), 20), ...buildGuestEvents(200), roomEvent(seat(0, 'anna'), 0))
    expect(show.listBroadcasts()).toMatchObject([{ onAirWarnings: [] }])

    await show.record(roomEvent(metadataSet, 10, actAs('guest-0')))

    expect(show.listBroadcasts()).toMatchObject([{ onAirWarnings: ['report-missing'] }])
  })

  it('gains a warning when a guest who lost the connection long ago acts', async () => {
    const show = await openShow()
    await show.record(roomEvent(seat(0, 'anna'), 0), ...buildGuestEvents(200))
    expect(show.listBroadcasts()).toMatchObject([{ onAirWarnings: [] }])

    await show.record(roomEvent(metadataSet, 300, actAs('guest-0')))

    expect(show.listBroadcasts()).toMatchObject([{ onAirWarnings: ['report-missing'] }])
  })

  it('keeps the warning about a guest who took a seat after a lost heartbeat', async () => {
    const show = await openShow()
    const events = [seat(0, 'anna'), seat(1, 'ben'), presence('ben', 'HeartbeatInterrupt'), seat(2, 'ben')]

    await show.record(...events.map((event, second) => roomEvent(event, second)), ...buildIdleEvents(10))

    expect(show.listBroadcasts()).toMatchObject([{ onAirWarnings: ['report-missing'] }])
  })

  it('gains a warning from the old reports about an account that becomes an owner', async () => {
    const show = await openShow()
    await show.record(roomEvent(seat(0, 'anna'), 0), roomEvent(presence('ben', 'HeartbeatRecover'), 1), ...buildIdleEvents(2))
    expect(show.listBroadcasts()).toMatchObject([{ onAirWarnings: [] }])

    await show.record(roomEvent(ownerChanged('show', 'anna', 'ben'), 300))

    expect(show.listBroadcasts()).toMatchObject([{ onAirWarnings: ['report-missing'] }])
  })

  // The checkpoint is at the 50th event from the end, which is at second 8.
  it.each([7.999, 8, 8.001])('takes a late seat at second %d, next to its checkpoint', async (second) => {
    const show = await openShow()
    await show.record(...buildIdleEvents(2))

    await show.record(roomEvent(seat(0, 'anna'), second))

    expect(show.listPeriods()).toMatchObject([{ account: 'anna', since: at(second) }])
  })

  it('corrects the totals if a late event changes only an old period', async () => {
    const show = await openShow()
    await show.record(roomEvent(seat(0, 'ben'), 1), roomEvent(seat(0, null), 5), ...buildIdleEvents(10))
    expect(show.sumByOwner()).toContainEqual(expect.objectContaining({ key: 'ben', onAirSeconds: 4 }))

    await show.record(roomEvent(seat(0, null), 3))

    expect(show.sumByOwner()).toContainEqual(expect.objectContaining({ key: 'ben', onAirSeconds: 2 }))
  })

  it('ignores an old event that is stored again with a new time', async () => {
    const show = await openShow()
    const events = buildGuestEvents(200)
    await show.record(...events)
    const periods = show.listPeriods()

    await show.record(roomEvent(seat(1, 'guest-0'), 300, { id: events[0].id }))

    expect(show.listPeriods()).toEqual(periods)
  })

  it('loses no period if a transaction is rolled back', async () => {
    const show = await openShow()
    const events = buildGuestEvents(400)
    await show.record(...events.slice(0, 200))
    const batch = await show.append(events.slice(200))
    const exec = show.db.exec.bind(show.db)
    const failure = vi.spyOn(show.db, 'exec').mockImplementation((sql) => exec(/^(COMMIT|RELEASE)/.test(sql) ? 'The disk is full' : sql))
    await expect(show.getIndexer().writeBatch(batch)).rejects.toThrow('syntax error')
    failure.mockRestore()

    // This event is newer than the checkpoint that was rolled back, so it does not force a full replay.
    await show.getIndexer().writeBatch(batch.slice(-1))

    expect(show.listPeriods()).toHaveLength(events.slice(0, 200).filter(({ type }) => type === 'SeatsChanged').length + 1)
  })

  it.each([[['onAir-show']], [['room-show']]])('keeps no period after the removal of %s', async (streams) => {
    const show = await openShow()
    await show.record(...buildGuestEvents(200))

    show.getIndexer().remove(streams)

    expect(show.listPeriods()).toEqual([])
    expect(show.db.prepare('SELECT * FROM settled_on_air').all()).toEqual([])
  })

  it('agrees with a full replay after any late events, facts, and restarts', async () => {
    const account = fc.constantFrom('anna', 'ben')
    const cause = fc.constantFrom('Enter', 'Kicked', 'HeartbeatInterrupt', 'HeartbeatInterrupt', 'HeartbeatRecover')
    const event = fc.oneof(
      { weight: 4, arbitrary: fc.tuple(fc.nat(1), fc.option(account, { freq: 3 })).map(([index, holder]) => seat(index, holder)) },
      { weight: 4, arbitrary: fc.tuple(account, cause).map(([name, reason]) => presence(name, reason)) },
      { weight: 4, arbitrary: fc.constantFrom(metadataSet, metadataSet, ownerChanged('show', 'anna', 'ben')) },
      { weight: 1, arbitrary: fc.constantFrom(destroyed('show'), created('show', 'ben')) },
    )
    const step = fc.record({
      event,
      actor: account,
      minutesLate: fc.constantFrom(0, 0, 0, 1.5, 3.5),
      isFollowedByTraffic: fc.boolean(),
      restartsFirst: fc.nat(9).map((n) => n === 0),
    })

    const property = fc.property(fc.array(step, { minLength: 6, maxLength: 12 }), async (steps) => {
      const show = await openShow()
      for (const [minute, { event: next, actor, minutesLate, isFollowedByTraffic, restartsFirst }] of steps.entries()) {
        if (restartsFirst) {
          show.restart()
        }
        const second = Math.max(-0.5, 60 * (minute - minutesLate) + 1)
        await show.record(roomEvent(next, second, { ...actAs(actor), recordedAt: at(60 * minute + 1) }))
        await expectFullReplay(show)
        if (isFollowedByTraffic) {
          await show.record(...buildIdleEvents(60 * minute + 2))
          await expectFullReplay(show)
        }
      }
    })
    await fc.assert(property, { numRuns: scaleCaseCount(200) })
  })
})
