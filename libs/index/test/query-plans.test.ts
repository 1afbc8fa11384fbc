import { describe, expect, it } from 'vitest'
import { createDerivedFile } from '#index/derived'
import type { OperationStatus } from '#room'
import type { AnomalyFilter, OperationFilter, RoomFilter, RoomSort } from '../src/index.js'
import { anomalyConditions, anomalyOrder } from '../src/anomalies.js'
import { operationConditions, buildRoomsQuery } from '../src/filters.js'
import { buildPageSql } from '../src/paging.js'
import { roomsPossiblyOwnedSql } from '../src/queries.js'
import { uncertainLivesSql } from '../src/split-points.js'
import { roomIndexSchema } from '../src/schema.js'
import { searchAccountsSql, searchRoomsSql } from '../src/search.js'

const db = createDerivedFile(':memory:', roomIndexSchema)
const planOf = ({ sql, values }: ReturnType<typeof buildPageSql>): string =>
  db
    .prepare(`EXPLAIN QUERY PLAN ${sql}`)
    .all(...values, 51)
    .map(({ detail }) => String(detail))
    .join()

const sorts: RoomSort[] = ['updatedAt', '-updatedAt', 'createdAt', '-createdAt', 'roomId', '-roomId']
const keyOf = (sort: RoomSort): string[] => (sort.endsWith('roomId') ? ['r1'] : ['2026-03-26T17:29:16.000Z', 'r1'])
const planOfRooms = (filter: RoomFilter, sort: RoomSort, after?: string[]): string =>
  planOf(buildPageSql(buildRoomsQuery({ ...filter, sort }), after))
/** How the table of rooms is read, for each status. */
const usedOfRooms = (...page: Parameters<typeof planOfRooms>): string[] =>
  planOfRooms(...page).match(/(?<=(SEARCH|SCAN) rooms USING )[^(]*\(.*?\)/g) ?? []

describe('how SQLite finds a page', () => {
  it('given any order, with or without an owner and a status, when a page is read, then rows come in order, without sorting', () => {
    for (const sort of sorts) {
      for (const owner of [{}, { owner: 'anna' }]) {
        for (const status of [{}, { status: 'active' as const }, { status: 'destroyed' as const }]) {
          for (const after of [undefined, keyOf(sort)]) {
            expect(planOfRooms({ ...owner, ...status }, sort, after)).not.toContain('TEMP B-TREE')
          }
        }
      }
    }
  })

  it('given filters that few rooms fit, when the rooms are walked, then only the narrow rows of one index are', () => {
    const filters: RoomFilter[] = [{ q: 'x' }, { category: 1 }, { activityStatus: 1 }, { isPublicVisible: true }]
    for (const filter of filters) {
      for (const sort of sorts.filter((name) => !name.endsWith('roomId'))) {
        const walk = `COVERING INDEX rooms_by_${sort.endsWith('updatedAt') ? 'update' : 'creation'} (status=?)`
        expect(usedOfRooms(filter, sort)).toEqual([walk, walk])
        expect(usedOfRooms({ ...filter, status: 'active' }, sort)).toEqual([walk])
        expect(planOfRooms({ ...filter, updatedSince: 'x' }, sort)).toContain('COVERING INDEX rooms_by_')
      }
    }
  })

  it('given an owner and any other filter, when a page is read, then only the rooms of that owner are looked at', () => {
    const filters: RoomFilter[] = [{}, { q: 'x' }, { category: 1 }, { updatedSince: 'x' }, { recordedSince: 'x' }]
    const ofOwner = expect.stringContaining('(status=? AND owner=?')
    for (const filter of filters) {
      for (const sort of sorts) {
        for (const after of [undefined, keyOf(sort)]) {
          expect(usedOfRooms({ ...filter, owner: 'anna' }, sort, after)).toEqual([ofOwner, ofOwner])
        }
      }
    }
  })

  it('given what was recorded since, when a page is read, then only rooms of which something was are looked at', () => {
    const byId = 'PRIMARY KEY (status=? AND room_id=?)'
    for (const sort of sorts) {
      expect(planOfRooms({ recordedSince: 'x' }, sort)).toContain('SEARCH room_views USING COVERING INDEX rooms_by_recording')
      for (const after of [undefined, keyOf(sort)]) {
        expect(usedOfRooms({ recordedSince: 'x' }, sort, after)).toEqual([byId, byId])
      }
    }
  })

  it('given operations by any one filter, when a page is read, then rows come in order, without sorting', () => {
    const filters: OperationFilter[] = [{}, { status: ['accepted'] }, { roomId: 'r1' }, { requestedBy: 'dashboard' }, { since: 'x' }]
    for (const filter of filters) {
      const plan = planOf(
        buildPageSql({
          table: 'operations',
          where: operationConditions(filter),
          order: ['requested_at', 'operation_id'],
          descending: true,
        }),
      )
      expect(plan).toContain('USING COVERING INDEX operations_')
      expect(plan).not.toContain('TEMP B-TREE')
    }
  })

  it('given several statuses, when a page is read, then rows come in order, and open operations without a look at the others', () => {
    const planOfStatus = (...status: OperationStatus[]): string =>
      planOf(
        buildPageSql({
          table: 'operations',
          where: operationConditions({ status }),
          order: ['requested_at', 'operation_id'],
          descending: true,
        }),
      )
    expect(planOfStatus('accepted', 'unresolved')).toBe('SCAN operations USING INDEX open_operations')
    expect(planOfStatus('rejected', 'unresolved')).toBe('SCAN operations USING INDEX operations_by_time')
  })

  it('given anomalies by any one filter but the room, when a page is read, then rows come in order, without sorting', () => {
    const filters: AnomalyFilter[] = [{}, { kinds: ['owner-gap'] }, { reviewed: false }, { reviewed: true }, { since: 'x' }]
    const plans = filters.map((filter) => planOf(buildPageSql({ table: 'anomalies', where: anomalyConditions(filter), ...anomalyOrder })))
    for (const plan of plans) {
      expect(plan).toMatch(/^(SCAN|SEARCH) anomalies USING COVERING INDEX \w+( \(\S+\))?$/)
    }
    expect(plans[1]).toContain('anomalies_of_kind')
    expect(plans[3]).toContain('reviewed_anomalies')
  })

  it('given a part of a text, when it is searched, then narrow rows are walked in their order, until enough are found', () => {
    const plans = [searchRoomsSql('active'), searchRoomsSql('destroyed'), searchAccountsSql].map((sql) =>
      db.prepare(`EXPLAIN QUERY PLAN ${sql}`).all(...Array.from({ length: sql.split('?').length - 1 }, () => 'x')),
    )
    expect(plans.map((plan) => plan.map(({ detail }) => detail))).toEqual([
      ['SEARCH rooms USING COVERING INDEX rooms_by_update (status=?)'],
      ['SEARCH rooms USING COVERING INDEX rooms_by_update (status=?)'],
      ['SCAN named_owners'],
    ])
  })

  it('given rooms that name an account, when they are looked for, then they come by their key, without sorting', () => {
    const given = { account: 'anna', from: '', at: 'x', knownAt: null, limit: 9 }
    const plan = db.prepare(`EXPLAIN QUERY PLAN ${roomsPossiblyOwnedSql}`).all(given)
    expect(plan.map(({ detail }) => String(detail))).toEqual(['SEARCH named_owners USING PRIMARY KEY (account=? AND room_id>?)'])
  })

  it('given a room, when its doubtful lives are looked for, then its other owners are not looked at', () => {
    const [search] = db.prepare(`EXPLAIN QUERY PLAN ${uncertainLivesSql}`).all('r1')
    expect(search!['detail']).toBe('SEARCH ownerships USING INDEX doubtful_ownerships (room_id=?)')
  })
})
