import { readLastBackupTime } from '#ledger/checklist'
import type { Settings } from '#platform'
import type { EventLog } from '#store'
import { registerSingleLabelGauge } from '../common/labeled-gauge.js'

/** Call it again once the store is open, so that the gauge includes the backups that other machines have made. */
export const registerBackupGauge = ({ dataDir, eventStore }: Settings, log?: EventLog): void =>
  registerSingleLabelGauge(
    'room_ledger_last_backup_timestamp_seconds',
    'When the last verified backup began, or 0 if none is known',
    'store',
    async () => [[eventStore.kind, ((await readLastBackupTime(dataDir, log)) ?? 0) / 1000]],
  )
