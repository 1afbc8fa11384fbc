import { describe, expect, it } from 'vitest'
import { createReadModelFile } from '#index/projectors'
import type { OperationStatus } from '#room'
import type { AnomalyFilter, OperationFilter, RoomFilter, RoomSort } from '../src/index.js'
import { anomalyConditions, anomalyOrder } from '../src/anomalies/anomalies.js'
import { buildOperationsQuery, buildRoomsQuery } from '../src/common/filters.js'
import { buildPageSql } from '../src/common/paging.js'
import { ownedRoomCandidatesSql } from '../src/queries.js'
import { roomIndexSchema } from '../src/schema/schema.js'
import { searchAccountsSql, searchRoomsSql } from '../src/search.js'

const db = createReadModelFile(':memory:', roomIndexSchema)
const explainQuery = ({ sql, values }: ReturnType<typeof buildPageSql>): string =>
  db
    .prepare(`EXPLAIN QUERY PLAN ${sql}`)
    .all(...values, 51)
    .map(({ detail }) => String(detail))
    .join()

const sorts: RoomSort[] = ['updatedAt', '-updatedAt', 'createdAt', '-createdAt', 'roomId', '-roomId']
const getCursorKey = (sort: RoomSort): string[] => (sort.endsWith('roomId') ? ['r1'] : ['2026-03-26T17:29:16.000Z', 'r1'])
const explainRoomsQuery = (filter: RoomFilter, sort: RoomSort, after?: string[]): string =>
  explainQuery(buildPageSql(buildRoomsQuery({ ...filter, sort }), after))
/** Returns the index that the plan uses on the `rooms` table, once for each status. */
const getIndexesUsed = (...page: Parameters<typeof explainRoomsQuery>): string[] =>
  explainRoomsQuery(...page).match(/(?<=(SEARCH|SCAN) rooms USING )[^(]*\(.*?\)/g) ?? []

describe('the SQLite query plan', () => {
  it('reads rooms without sorting for every combination of order, owner, and status', () => {
    for (const sort of sorts) {
      for (const owner of [{}, { owner: 'anna' }]) {
        for (const status of [{}, { status: 'active' as const }, { status: 'destroyed' as const }]) {
          for (const after of [undefined, getCursorKey(sort)]) {
            expect(explainRoomsQuery({ ...owner, ...status }, sort, after)).not.toContain('TEMP B-TREE')
          }
        }
      }
    }
  })

  it('scans only one covering index for selective room filters', () => {
    const filters: RoomFilter[] = [{ q: 'x' }, { category: 1 }, { activityStatus: 1 }, { isPublicVisible: true }]
    for (const filter of filters) {
      for (const sort of sorts.filter((name) => !name.endsWith('roomId'))) {
        const scan = `COVERING INDEX rooms_by_${sort.endsWith('updatedAt') ? 'update' : 'creation'} (status=?)`
        expect(getIndexesUsed(filter, sort)).toEqual([scan, scan])
        expect(getIndexesUsed({ ...filter, status: 'active' }, sort)).toEqual([scan])
        expect(explainRoomsQuery({ ...filter, updatedSince: 'x' }, sort)).toContain('COVERING INDEX rooms_by_')
      }
    }
  })

  it("reads only the owner's rooms when filtering by owner", () => {
    const filters: RoomFilter[] = [{}, { q: 'x' }, { category: 1 }, { updatedSince: 'x' }, { recordedSince: 'x' }]
    const ownerSearch = expect.stringContaining('(status=? AND owner=?')
    for (const filter of filters) {
      for (const sort of sorts) {
        for (const after of [undefined, getCursorKey(sort)]) {
          expect(getIndexesUsed({ ...filter, owner: 'anna' }, sort, after)).toEqual([ownerSearch, ownerSearch])
        }
      }
    }
  })

  it('reads only the recently changed rooms when filtering by recordedSince', () => {
    const primaryKeySearch = 'PRIMARY KEY (status=? AND room_id=?)'
    for (const sort of sorts) {
      expect(explainRoomsQuery({ recordedSince: 'x' }, sort)).toContain('SEARCH room_views USING COVERING INDEX rooms_by_recording')
      for (const after of [undefined, getCursorKey(sort)]) {
        expect(getIndexesUsed({ recordedSince: 'x' }, sort, after)).toEqual([primaryKeySearch, primaryKeySearch])
      }
    }
  })

  it('reads operations without sorting for any single filter', () => {
    const filters: OperationFilter[] = [{}, { status: ['accepted'] }, { roomId: 'r1' }, { requestedBy: 'dashboard' }, { since: 'x' }]
    for (const filter of filters) {
      const plan = explainQuery(buildPageSql(buildOperationsQuery(filter)))
      expect(plan).toContain('USING COVERING INDEX operations_')
      expect(plan).not.toContain('TEMP B-TREE')
    }
  })

  it('filters operations by several statuses without sorting, and uses the partial index for pending operations', () => {
    const explainStatusQuery = (...status: OperationStatus[]): string => explainQuery(buildPageSql(buildOperationsQuery({ status })))
    expect(explainStatusQuery('accepted', 'unresolved')).toBe('SCAN operations USING INDEX open_operations')
    expect(explainStatusQuery('rejected', 'unresolved')).toBe('SCAN operations USING INDEX operations_by_time')
  })

  it('reads operations of some kinds from their index, unless a room or a person is selected', () => {
    const explain = (filter: OperationFilter): string => explainQuery(buildPageSql(buildOperationsQuery(filter)))
    for (const filter of [{ kind: ['destroy-room'] }, { kind: ['destroy-room', 'change-owner'], status: ['confirmed'], from: 'x' }]) {
      expect(explain(filter)).toMatch(/SEARCH operations USING (COVERING )?INDEX operations_of_kind \(<expr>=\?/)
      expect(explain(filter)).not.toContain('TEMP B-TREE')
    }
    expect(explain({ kind: ['update-room'], roomId: 'r1' })).toContain('operations_of_room')
    expect(explain({ kind: ['update-room'], onBehalfOf: 'maya' })).toContain('operations_on_behalf_of')
  })

  it('starts a later page of a period at the cursor', () => {
    const operations = buildOperationsQuery({ to: 'x', cursor: 'c' })
    expect(explainQuery(buildPageSql(operations, ['t', 'id']))).toContain('(requested_at,operation_id)<(?,?)')
    const anomalies = { table: 'anomalies', where: anomalyConditions({ until: '2026-03-01T00:00:00.000Z' }, 'c'), ...anomalyOrder }
    expect(explainQuery(buildPageSql(anomalies, ['t', 't', 'room', 'id', 'kind']))).toContain(
      '(known_at,occurred_at,room_id,event_id,kind)<',
    )
  })

  it('reads anomalies without sorting for any single filter other than roomId', () => {
    const filters: AnomalyFilter[] = [{}, { kinds: ['owner-gap'] }, { reviewed: false }, { reviewed: true }, { since: 'x' }]
    const plans = filters.map((filter) =>
      explainQuery(buildPageSql({ table: 'anomalies', where: anomalyConditions(filter), ...anomalyOrder })),
    )
    for (const plan of plans) {
      expect(plan).toMatch(/^(SCAN|SEARCH) anomalies USING COVERING INDEX \w+( \(\S+\))?$/)
    }
    expect(plans[1]).toContain('anomalies_of_kind')
    expect(plans[3]).toContain('reviewed_anomalies')
  })

  it("reads one room's anomalies without sorting them", () => {
    const query = { table: 'anomalies', view: 'view', where: anomalyConditions({ roomId: 'r1' }), ...anomalyOrder }

    expect(explainQuery(buildPageSql(query))).toBe('SEARCH anomalies USING INDEX anomalies_of_room (room_id=?)')
  })

  it('searches for a substring in index order, without sorting', () => {
    const plans = [searchRoomsSql('active'), searchRoomsSql('destroyed'), searchAccountsSql].map((sql) =>
      db.prepare(`EXPLAIN QUERY PLAN ${sql}`).all(...Array.from({ length: sql.split('?').length - 1 }, () => 'x')),
    )
    expect(plans.map((plan) => plan.map(({ detail }) => detail))).toEqual([
      ['SEARCH rooms USING COVERING INDEX rooms_by_update (status=?)'],
      ['SEARCH rooms USING COVERING INDEX rooms_by_update (status=?)'],
      ['SCAN named_owners'],
    ])
  })

  it('uses the primary key, without sorting, to find the rooms that an account may have owned', () => {
    const parameters = { account: 'anna', from: '', at: 'x', knownAt: null, limit: 9 }
    const plan = db.prepare(`EXPLAIN QUERY PLAN ${ownedRoomCandidatesSql}`).all(parameters)
    expect(plan.map(({ detail }) => String(detail))).toEqual(['SEARCH named_owners USING PRIMARY KEY (account=? AND room_id>?)'])
  })
})
