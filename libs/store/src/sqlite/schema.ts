/** The value of `PRAGMA application_id` ("RmLd" in ASCII). It keeps another application's database from being mistaken for a store. */
export const sqliteApplicationId = 0x526d4c64

/**
 * The format of a new file, stored as `PRAGMA user_version`. Every release can read it. Format 1 has no row checksums, and is upgraded (see
 * `create-file.ts`).
 */
export const initialFormatVersion = 2

/**
 * The highest format that this release opens. A file gets this format with its first minimum-release mark or repeated event ID. The
 * schema stays the same, but the releases that do not check the mark reject the file.
 */
export const storeFormatVersion = 3

/**
 * The table has one row per event. The timestamps that auditors query most are virtual columns computed from the JSON, so they can never
 * disagree with it. See `docs/reference/sqlite-file.md`.
 */
export const eventsTableSql = `
CREATE TABLE events (
  position    INTEGER PRIMARY KEY,
  stream      TEXT NOT NULL,
  revision    INTEGER NOT NULL,
  id          TEXT NOT NULL,
  type        TEXT NOT NULL,
  occurred_at TEXT GENERATED ALWAYS AS (json_extract(metadata, '$.occurredAt')) VIRTUAL,
  recorded_at TEXT GENERATED ALWAYS AS (json_extract(metadata, '$.recordedAt')) VIRTUAL,
  data        TEXT NOT NULL,
  metadata    TEXT NOT NULL,
  checksum    INTEGER NOT NULL DEFAULT 0,
  UNIQUE (stream, revision),
  UNIQUE (stream, id)
);
`

/** Adds the checksum column to a format version 1 file. The resulting column order matches `eventsTableSql`. */
export const addChecksumColumnSql = 'ALTER TABLE events ADD COLUMN checksum INTEGER NOT NULL DEFAULT 0'

/** Checks the table definition stored in a file, because corruption there would change the meaning of the columns. */
export const matchesEventsTableSchema = (sql: string, format: number): boolean => {
  const expectedSql =
    format >= initialFormatVersion ? eventsTableSql : eventsTableSql.replace('checksum    INTEGER NOT NULL DEFAULT 0,', '')
  return removeWhitespace(`${sql};`) === removeWhitespace(expectedSql)
}

const removeWhitespace = (sql: string): string => sql.replace(/\s+/g, '')
