import type { DatabaseSync } from 'node:sqlite'
import { describe, expect, it } from 'vitest'
import { createReadModelFile, packJson } from '#index/projectors'
import { buildActivityQuery } from '../../src/activity/activity.js'
import { buildOwnerChangesQuery } from '../../src/owners/owner-changes.js'
import { readPage, type PagedQuery } from '../../src/common/paging.js'
import { roomIndexSchema } from '../../src/schema/schema.js'

/** Creates an index in which every filter below matches some rows. The `rare` person has 30 of them at any size. */
const createIndex = (rowCount: number): DatabaseSync => {
  const db = createReadModelFile(':memory:', roomIndexSchema)
  const view = `x'${packJson({}).toString('hex')}'`
  const rows = `WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < ${rowCount})
    SELECT n, printf('t%06d', n) AS at, iif(n % ${rowCount / 30} = 0, 'rare', 'common') AS name FROM numbers`
  db.exec(
    `INSERT INTO owner_changes SELECT name, at, 0, 1, n, name, 'next', name, 'dashboard', 'staff', 'maya', 'command', ${view} FROM (${rows})`,
  )
  db.exec(`INSERT INTO actions SELECT name, n, name, at, NULL, ${view} FROM (${rows})`)
  return db
}
const indexes = [300, 3000].map(createIndex)

/** Reads a whole list, and returns the most rows that SQLite examined for one page. */
const countRowsPerPage = (db: DatabaseSync, buildQuery: (cursor: string | undefined) => PagedQuery): number => {
  let [examined, highest] = [0, 0]
  db.function('examine', (_at) => (examined += 1))
  let cursor: string | undefined
  do {
    const query = buildQuery(cursor)
    const oneOf = (query.oneOf ?? [['true']]).map(([sql, ...values]) => [`examine(at) AND ${sql}`, ...values] as const)
    examined = 0
    cursor = (readPage(db, { limit: 20, cursor }, { ...query, oneOf }) as { nextCursor: string | null }).nextCursor ?? undefined
    highest = Math.max(highest, examined)
  } while (cursor !== undefined)
  return highest
}

const expectConstantCost = (buildQuery: (cursor: string | undefined) => PagedQuery): void => {
  const [small, large] = indexes.map((db) => countRowsPerPage(db, buildQuery))
  expect(small).toBeGreaterThan(20)
  expect(large).toBeLessThanOrEqual(2 * small!)
}

describe.each([{}, { from: 't', to: 'u' }])('a page in an index ten times as large, with the period %j', (period) => {
  it.each([
    {},
    { order: 'asc' as const },
    { roomId: 'rare' },
    { account: 'rare' },
    { account: 'next' },
    { by: 'rare' },
    { by: 'dashboard' },
    { by: 'staff' },
    { by: 'maya' },
  ])('examines at most twice as many owner changes for %j', (filter) =>
    expectConstantCost((cursor) => buildOwnerChangesQuery({ ...period, ...filter, cursor })),
  )

  it.each(['rare', 'common'])('examines at most twice as many actions for a %s person', (person) =>
    expectConstantCost((cursor) => buildActivityQuery({ ...period, person, cursor })),
  )
})
