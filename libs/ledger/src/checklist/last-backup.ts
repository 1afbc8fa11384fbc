import { join } from 'node:path'
import { withTimeout } from '#async'
import type { ChecklistItem, Settings } from '#platform/settings'
import { createNonRoomEvent, readLastOwnEvent, type EventLog, type EventStore } from '#store'
import { StateFile } from '../common/state-file.js'
import { backupsStream } from '../common/streams.js'

const hourMs = 3_600_000
/** A daily backup may be two hours late. The alert `RoomLedgerBackupOverdue` uses the same limit. */
const maxAgeHours = 26
const storeTimeoutMs = 1_000

/** The time is in a file, because `backup` cannot write to the SQLite ledger of a running service. */
const openLastBackupFile = (dataDir: string): StateFile => new StateFile(join(dataDir, 'last-backup'))

export const writeLastBackupTime = (dataDir: string, time: Date): Promise<void> =>
  openLastBackupFile(dataDir).write(() => `${time.toISOString()}\n`)

/** Tells the instances on other machines. @throws StoreUnavailableError */
export const shareLastBackupTime = async (store: EventStore, time: Date): Promise<void> => {
  await store.append(
    backupsStream,
    [createNonRoomEvent('BackupVerified', { startedAt: time.toISOString() }, new Date().toISOString())],
    'any',
  )
}

const readLocalTime = (dataDir: string): number | undefined =>
  openLastBackupFile(dataDir).tryRead((text) => Date.parse(text.trim())) || undefined

const readSharedTime = async (log: EventLog): Promise<number | undefined> => {
  const event = await withTimeout(storeTimeoutMs, () => readLastOwnEvent(log, backupsStream).catch(() => undefined), {
    fallback: undefined,
  })
  return event && Date.parse(String(event.data['startedAt']))
}

/** Returns the Unix time in milliseconds at which the last verified backup began, or undefined if none is known. Never rejects. */
export const readLastBackupTime = async (dataDir: string, log?: EventLog): Promise<number | undefined> => {
  const sharedTime = log?.isShared ? await readSharedTime(log) : undefined
  return Math.max(readLocalTime(dataDir) ?? 0, sharedTime ?? 0) || undefined
}

export const checkLastBackup = async ({ dataDir }: Settings, log?: EventLog): Promise<readonly ChecklistItem[]> => {
  const id = 'recent-backup'
  const remedy = 'Run room-ledger backup every day. See docs/how-to/back-up-and-restore.md'
  const time = await readLastBackupTime(dataDir, log)
  if (time === undefined) {
    return [{ id, ok: false, detail: `No backup is known. ${remedy}` }]
  }
  const ageHours = Math.trunc((Date.now() - time) / hourMs)
  const age = `The last backup was taken ${ageHours} h ago, at ${new Date(time).toISOString()}`
  const ok = ageHours >= 0 && ageHours < maxAgeHours
  return [{ id, ok, detail: ok ? age : `${age}. ${remedy}` }]
}
