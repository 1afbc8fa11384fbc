import { buildProductionChecklist, type ChecklistItem, type Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { checkDiskSpace } from './disk-space.js'
import { checkLastBackup } from './last-backup.js'

/** Returns no item if it does not apply. It must be cheap and must not throw, because the console requests the list every few seconds. */
type Check = (settings: Settings, log?: EventLog) => readonly ChecklistItem[] | Promise<readonly ChecklistItem[]>

const checks: readonly Check[] = [checkDiskSpace, checkLastBackup, buildProductionChecklist]

/** Runs the production checklist, which `room-ledger doctor`, `GET /v1/status`, and the console all show. */
export const runChecklist = async (settings: Settings, log?: EventLog): Promise<readonly ChecklistItem[]> =>
  (await Promise.all(checks.map(async (check) => check(settings, log)))).flat()
