import type { DatabaseSync } from 'node:sqlite'
import { inTransaction } from '#store/sqlite-file'
import { packId, packTime } from './packed-columns.js'
import { packJson, unpackJson } from './packed-json.js'

/**
 * Converts a file of an earlier format version to the current version. For each table that changed, it has the SELECT list that computes
 * a new row from an old row. The list can call `pack_time`, `pack_id`, `pack_json`, and `unpack_json`. New tables, indexes, and
 * triggers need no entry.
 */
export type TableMigration = Readonly<Record<string, string>>

type SchemaObject = Readonly<Record<'type' | 'name' | 'sql', string>>

export const listSchemaObjects = (db: DatabaseSync): readonly SchemaObject[] =>
  db.prepare('SELECT type, name, sql FROM sqlite_schema WHERE sql IS NOT NULL ORDER BY name').all() as unknown as SchemaObject[]

/** Converts the changed tables in one transaction. The other tables and the checkpoint stay as they are. */
export const migrateTables = (
  db: DatabaseSync,
  migration: TableMigration,
  target: readonly SchemaObject[],
  version: number,
  finish?: (db: DatabaseSync) => void,
): void => {
  db.function('pack_time', (time) => packTime(time as string | null))
  db.function('pack_id', (id) => packId(String(id)))
  db.function('pack_json', (json) => packJson(JSON.parse(String(json))))
  db.function('unpack_json', (bytes) => JSON.stringify(unpackJson(bytes as Uint8Array)))
  const targetSql = new Map(target.map(({ name, sql }) => [name, sql]))
  inTransaction(db, () => {
    // All triggers are dropped, because renaming a table would rewrite the triggers that mention it.
    for (const { type, name, sql } of listSchemaObjects(db)) {
      if (type === 'trigger' || (type === 'index' && sql !== targetSql.get(name))) {
        db.exec(`DROP ${type} "${name}"`)
      }
    }
    for (const [table, columns] of Object.entries(migration)) {
      db.exec(`
        ALTER TABLE ${table} RENAME TO outdated;
        ${targetSql.get(table)};
        INSERT INTO ${table} SELECT ${columns} FROM outdated;
        DROP TABLE outdated`)
    }
    const existingNames = new Set(listSchemaObjects(db).map(({ name }) => name))
    const missing = target.filter(({ name }) => !existingNames.has(name))
    for (const { sql } of missing.toSorted((a, b) => Number(b.type === 'table') - Number(a.type === 'table'))) {
      db.exec(sql)
    }
    finish?.(db)
    db.exec(`PRAGMA user_version = ${version}`)
  })
  db.exec('VACUUM; PRAGMA wal_checkpoint(TRUNCATE)')
}
