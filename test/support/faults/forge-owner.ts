import { randomUUID } from 'node:crypto'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { crc32 } from 'node:zlib'
import { hashContent } from '../../../libs/audit/test/export/support/changed-past.js'
import { redactEvent } from '../../../libs/audit/test/export/support/export-fixture.js'

/** Replaces an account in one room of a stopped test ledger, and makes that look like an erasure. It needs no signing key. */
export const forgeOwner = (file: string, dataDirectory: string, roomId: string, account: string, replacement: string): void => {
  using db = new DatabaseSync(file)
  const write = ({ position, stream, revision, id, type, data, metadata }) => {
    const values = [position, stream, revision, id, type, JSON.stringify(data), JSON.stringify(metadata)]
    const columns = 'position, stream, revision, id, type, data, metadata, checksum'
    db.prepare(`REPLACE INTO events (${columns}) VALUES (?, ?, ?, ?, ?, ?, ?, ?)`).run(...values, crc32(values.join('\n')))
  }
  const erasureId = randomUUID()
  const rows = db.prepare('SELECT * FROM events WHERE stream = ? ORDER BY revision').all(`room-${roomId}`)
  const events = rows.map((row) => ({ ...row, data: JSON.parse(row.data), metadata: JSON.parse(row.metadata) }))
  const forged = events
    .filter(({ data }) => JSON.stringify(data).includes(`"${account}"`))
    .map((event) => JSON.parse(JSON.stringify(redactEvent(event, erasureId, event.data)).replaceAll(`"${account}"`, `"${replacement}"`)))
  forged.forEach(write)
  write({
    ...events[0],
    ...db.prepare('SELECT max(position) + 1 AS position FROM events').get(),
    revision: events.length,
    id: randomUUID(),
    type: 'SubjectErased',
    data: { erasureId, cursors: [] },
    metadata: { ...events.findLast(({ metadata }) => metadata.salt).metadata, callback: undefined, remains: forged.map(hashContent) },
  })
  rmSync(join(dataDirectory, 'derived'), { recursive: true })
}
