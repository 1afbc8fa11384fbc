import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ChecklistItem, Settings } from '#platform/settings'

const hourMs = 3_600_000
/** A daily backup may be two hours late. The alert `RoomLedgerBackupOverdue` uses the same limit. */
const maxAgeHours = 26

/** The time is in a file, because `backup` cannot write to the ledger of a running service. */
const getLastBackupFile = (dataDir: string): string => join(dataDir, 'last-backup')

export const writeLastBackupTime = (dataDir: string, time: Date): void =>
  writeFileSync(getLastBackupFile(dataDir), `${time.toISOString()}\n`, { mode: 0o600 })

/** Returns the Unix time in milliseconds at which the last verified backup began, or undefined if none is known. */
export const readLastBackupTime = (dataDir: string): number | undefined => {
  try {
    return Date.parse(readFileSync(getLastBackupFile(dataDir), 'utf8').trim()) || undefined
  } catch {
    return undefined
  }
}

/** The service cannot see the backups of an EventStoreDB server. */
export const checkLastBackup = ({ dataDir, eventStore }: Settings): readonly ChecklistItem[] => {
  if (eventStore.kind !== 'sqlite') {
    return []
  }
  const id = 'recent-backup'
  const remedy = 'Run room-ledger backup every day. See docs/how-to/back-up-and-restore.md'
  const time = readLastBackupTime(dataDir)
  if (time === undefined) {
    return [{ id, ok: false, detail: `No backup is known. ${remedy}` }]
  }
  const ageHours = Math.trunc((Date.now() - time) / hourMs)
  const age = `The last backup was taken ${ageHours} h ago, at ${new Date(time).toISOString()}`
  const ok = ageHours >= 0 && ageHours < maxAgeHours
  return [{ id, ok, detail: ok ? age : `${age}. ${remedy}` }]
}
