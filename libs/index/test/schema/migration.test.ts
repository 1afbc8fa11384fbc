import fs, { readFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { packJson, unpackJson } from '#index/projectors'
import { openRoomIndex } from '../../src/index.js'
import { recordMigrationEvents } from '../support/migration-events.js'
import { createTempDirectory, getPageItems, openTempStore, startTestIndex, waitUntilCaughtUp } from '../support/open.js'
import {
  created,
  creationRequested,
  destroyed,
  observed,
  ownerChanged,
  ownerChangeRequested,
  record,
  roomEvent,
} from '../support/room-events.js'

const createOldIndex = async (damageSql = '') => {
  const store = await openTempStore()
  await recordMigrationEvents(store)
  const file = join(createTempDirectory(), 'directory.db')
  using db = new DatabaseSync(file)
  db.exec(readFileSync(new URL('../support/index-0.3.0.sql', import.meta.url), 'utf8') + damageSql)
  return { store, file }
}

/** Builds the current index, and makes a copy for a test to downgrade. */
const copyCurrentIndex = async (store) => {
  const [currentFile, file] = [createTempDirectory(), createTempDirectory()].map((directory) => join(directory, 'directory.db'))
  const current = await startTestIndex(store, { file: currentFile })
  await waitUntilCaughtUp(current)
  await current.stop()
  fs.copyFileSync(currentFile, file)
  return { file, currentFile }
}

const readTables = (file: string) => {
  using db = new DatabaseSync(file, { readOnly: true })
  const tables = db.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'").all()
  return Object.fromEntries(tables.map(({ name }) => [name, db.prepare(`SELECT * FROM ${name}`).all()]))
}

describe('the room index of version 0.3.0', () => {
  it('has the same rows as a rebuilt index as soon as it is opened', async () => {
    const { store, file } = await createOldIndex()
    const rebuiltFile = join(createTempDirectory(), 'directory.db')
    await waitUntilCaughtUp(await startTestIndex(store, { file: rebuiltFile }))

    const roomIndex = await openRoomIndex({ store, file })
    expect(roomIndex.position()).toBe(await store.head())
    await roomIndex.stop()
    const accessLogToRead = [expect.objectContaining({ stream: 'auditAccess', problem: null })]
    expect(readTables(file)).toEqual({ ...readTables(rebuiltFile), watched_streams: accessLogToRead })
  })

  it('is rebuilt if the migration would use the space that is reserved for callbacks', async () => {
    const { store, file } = await createOldIndex()
    const statfs = vi.spyOn(fs, 'statfsSync').mockReturnValue({ bsize: 1e6, blocks: 20_000, bavail: 250 })
    syncBuiltinESMExports()
    onTestFinished(() => {
      statfs.mockRestore()
      syncBuiltinESMExports()
    })

    const roomIndex = await startTestIndex(store, { file })
    await waitUntilCaughtUp(roomIndex)

    expect(roomIndex.messages.join()).toMatch(/could not be migrated.*free space/)
    expect(getPageItems(roomIndex.listOnAirPeriods('show', { limit: 9 }))).toMatchObject([{ account: 'anna' }])
  })

  it.each(['DROP TABLE actions', "UPDATE on_air_events SET view = 'anna'"])('is rebuilt after %s', async (damageSql) => {
    const { store, file } = await createOldIndex(damageSql)
    const roomIndex = await startTestIndex(store, { file })
    await waitUntilCaughtUp(roomIndex)
    expect(roomIndex.messages.join()).toContain('could not be migrated')
    expect(roomIndex.messages.join()).not.toContain('anna')
    expect(getPageItems(roomIndex.listOnAirPeriods('show', { limit: 9 }))).toMatchObject([{ account: 'anna' }])
  })
})

describe('the room index of version 0.5.0', () => {
  /** Builds the current index of one transfer by a person with a name, and removes what version 0.5.0 did not have. */
  const downgradeIndex = async (newOwner: string, reason: string | null) => {
    const store = await openTempStore()
    const request = ownerChangeRequested('show', 'op1', { newOwner })
    const data = { ...request.data, reason, requestedBy: { kind: 'oidc', id: 'f3a1', name: 'Maya' } }
    const change = roomEvent(ownerChanged('show', 'anna', newOwner), 20, { operationId: 'op1' })
    await record(store, 'show', roomEvent(created('show', 'anna'), 0), roomEvent({ ...request, data }, 19), change)
    const file = join(createTempDirectory(), 'directory.db')
    const roomIndex = await startTestIndex(store, { file })
    await waitUntilCaughtUp(roomIndex)
    await roomIndex.stop()
    const oldFile = join(createTempDirectory(), 'directory.db')
    fs.copyFileSync(file, oldFile)
    using db = new DatabaseSync(oldFile)
    for (const table of ['operations', 'owner_changes']) {
      db.exec(`DROP INDEX ${table}_of_requester_name; ALTER TABLE ${table} DROP COLUMN requester_name`)
    }
    db.exec(`UPDATE operations SET view = json_remove(view, '$.reasonErased'); PRAGMA user_version = 27`)
    return { store, file: oldFile }
  }

  it('finds a requester by name without a rebuild', async () => {
    const { store, file } = await downgradeIndex('ben', 'T-1')
    const roomIndex = await startTestIndex(store, { file })

    expect(roomIndex.messages.join()).not.toContain('Rebuilding')
    expect(getPageItems(roomIndex.listOwnerChanges({ by: 'Maya', limit: 9 }))).toMatchObject([{ to: 'ben' }])
    expect(getPageItems(roomIndex.listOperations({ requestedBy: 'Maya', limit: 9 }))).toMatchObject([{ operationId: 'op1' }])
  })

  it('is rebuilt if an erasure may have removed a reason', async () => {
    const { store, file } = await downgradeIndex('erased:1', null)
    const roomIndex = await startTestIndex(store, { file })
    await waitUntilCaughtUp(roomIndex)

    expect(getPageItems(roomIndex.listOperations({ limit: 9 }))).toMatchObject([{ reasonErased: true }])
  })
})

describe('the room index of version 0.8.0', () => {
  it('gains the warning about an unreported recovery without a rebuild, also after an erasure', async () => {
    const store = await openTempStore()
    const request = ownerChangeRequested('show', 'op1', { newOwner: 'erased:1' })
    const erasedRequest = roomEvent({ ...request, data: { ...request.data, reason: null } }, 2)
    const end = roomEvent(destroyed('show'), 30, { actor: { kind: 'account', id: 'anna' } })
    await record(store, 'show', roomEvent(created('show', 'anna'), 0), erasedRequest, end)
    const seats = { type: 'SeatsChanged', data: { roomId: 'show', seats: [{ index: 0, account: 'anna' }] } }
    const presence = { type: 'PresenceChanged', data: { roomId: 'show', accounts: ['anna'], online: false, cause: 'HeartbeatInterrupt' } }
    await store.append('onAir-show', [roomEvent(seats, 1), roomEvent(presence, 10)], 'any')
    const { file } = await copyCurrentIndex(store)
    const db = new DatabaseSync(file)
    db.function('drop_warnings', (view) => packJson({ ...unpackJson(view), onAirWarnings: undefined }))
    db.exec(
      'UPDATE broadcasts SET view = drop_warnings(view); UPDATE broadcast_figures SET has_on_air_warnings = 0; PRAGMA user_version = 28',
    )
    db.close()

    const roomIndex = await startTestIndex(store, { file })

    expect(roomIndex.messages.join()).not.toContain('Rebuilding')
    expect(getPageItems(roomIndex.listBroadcasts({ limit: 9 }))).toMatchObject([{ onAirWarnings: ['report-missing'] }])
    expect(readTables(file).broadcast_figures).toMatchObject([{ has_on_air_warnings: 1 }])
  })
})

describe('the room index of version 0.9.0', () => {
  it('gains the table of settled periods and the earlier denied writes without a rebuild', async () => {
    const store = await openTempStore()
    await recordMigrationEvents(store)
    const requestedBy = { kind: 'apiKey', id: 'nosy' }
    const data = { method: 'POST', route: '/v1/rooms/{roomId}/reconcile', path: '/v1/rooms/show/reconcile', status: 403, requestedBy }
    await store.append('auditAccess', [roomEvent({ type: 'AuditAccessed', data }, 0)], 'any')
    await record(store, 'later', roomEvent(created('later', 'anna'), 1))
    const { file, currentFile } = await copyCurrentIndex(store)
    const db = new DatabaseSync(file)
    db.exec(`DROP TABLE settled_on_air; DELETE FROM actions WHERE person = 'nosy'; PRAGMA user_version = 29`)
    db.close()

    const roomIndex = await startTestIndex(store, { file })
    await expect.poll(() => roomIndex.status().caughtUp).toBe(true)

    expect(roomIndex.messages.join()).not.toContain('Rebuilding')
    expect(getPageItems(roomIndex.listActivity({ person: 'nosy', limit: 9 }))).toMatchObject([{ roomId: 'show', status: 'rejected' }])
    expect(readTables(file)).toEqual(readTables(currentFile))
  })
})

describe('the room index of version 0.11.0', () => {
  it('filters operations by kind without a rebuild', async () => {
    const store = await openTempStore()
    await recordMigrationEvents(store)
    const { file, currentFile } = await copyCurrentIndex(store)
    const db = new DatabaseSync(file)
    db.exec('DROP INDEX operations_of_kind; PRAGMA user_version = 30')
    db.close()

    const roomIndex = await openRoomIndex({ store, file })
    onTestFinished(() => roomIndex.stop())

    expect(roomIndex.position()).toBe(await store.head())
    await roomIndex.start()
    await expect.poll(() => roomIndex.status().caughtUp).toBe(true)
    expect(getPageItems(roomIndex.listOperations({ kind: ['change-owner'], limit: 9 }))).toMatchObject([{ operationId: 'op1' }])
    expect(readTables(file)).toEqual(readTables(currentFile))
  })
})

describe('the room index of version 0.12.0', () => {
  const openDowngradedIndex = async (downgradeSql: string, ...events) => {
    const store = await openTempStore()
    await record(store, 'show', roomEvent(created('show', 'anna'), 0), ...events)
    const { file, currentFile } = await copyCurrentIndex(store)
    const db = new DatabaseSync(file)
    db.exec(`${downgradeSql}; PRAGMA user_version = 31`)
    db.close()
    const roomIndex = await startTestIndex(store, { file })
    await waitUntilCaughtUp(roomIndex)
    expect(readTables(file).operations).toEqual(readTables(currentFile).operations)
    return roomIndex
  }
  const dropAmbiguity = `UPDATE operations SET view = json_remove(view, '$.hasAmbiguousCallback')`
  const request = (operationId: string, second: number) => roomEvent(ownerChangeRequested('show', operationId, { newOwner: 'ben' }), second)
  const check = roomEvent(observed('show', 'ben'), 5, { source: 'reconciliation', operationId: 'op1' })
  const lateCallback = (attribution) => roomEvent(ownerChanged('show', 'anna', 'ben'), 4, { operationId: 'op1', attribution })

  it('is rebuilt if an unclear command may have the callback of its repetition', async () => {
    const roomIndex = await openDowngradedIndex(dropAmbiguity, request('op1', 1), request('op2', 4), check, lateCallback('ambiguous'))
    expect(roomIndex.messages.join()).toContain('Rebuilding')
  })

  it('is rebuilt if a create has found a live room, which was an anomaly', async () => {
    const roomIndex = await openDowngradedIndex(
      'SELECT 1',
      roomEvent(creationRequested('show', 'op1', { owner: 'anna' }), 1),
      roomEvent({ type: 'RequestAccepted', data: { operationId: 'op1', vendor: { errorCode: 100010 } } }, 2),
      roomEvent(observed('show', 'anna'), 2, { source: 'reconciliation', operationId: 'op1' }),
    )
    expect(roomIndex.messages.join()).toContain('Rebuilding')
  })

  it('is not rebuilt for the late callback of a lone unclear command', async () => {
    const roomIndex = await openDowngradedIndex(dropAmbiguity, request('op1', 1), check, lateCallback('unique'))
    expect(roomIndex.messages.join()).not.toContain('Rebuilding')
  })
})

describe('the room index of version 0.13.0', () => {
  it("gains a newer instance's writes to webhooks without a rebuild", async () => {
    const store = await openTempStore()
    await recordMigrationEvents(store)
    const requestedBy = { kind: 'apiKey', id: 'partner' }
    const data = { method: 'DELETE', route: '/v1/webhooks/{name}', path: '/v1/webhooks/crm', requestedBy }
    await store.append('auditAccess', [roomEvent({ type: 'AuditAccessed', data }, 0)], 'any')
    await record(store, 'later', roomEvent(created('later', 'anna'), 1))
    const { file, currentFile } = await copyCurrentIndex(store)
    const db = new DatabaseSync(file)
    db.exec(`DELETE FROM actions WHERE person = 'partner'; PRAGMA user_version = 32`)
    db.close()

    const roomIndex = await startTestIndex(store, { file })
    await expect.poll(() => roomIndex.status().caughtUp).toBe(true)

    expect(roomIndex.messages.join()).not.toContain('Rebuilding')
    expect(getPageItems(roomIndex.listActivity({ person: 'partner', limit: 9 }))).toMatchObject([{ webhook: 'crm' }])
    expect(readTables(file)).toEqual(readTables(currentFile))
  })
})
