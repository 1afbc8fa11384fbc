import { readLastBackupTime } from '#ledger/checklist'
import type { Settings } from '#platform'
import { registerSingleLabelGauge } from '../common/labeled-gauge.js'

export const registerBackupGauge = ({ dataDir, eventStore }: Settings): void =>
  registerSingleLabelGauge(
    'room_ledger_last_backup_timestamp_seconds',
    'When the last verified backup of a SQLite ledger began, or 0 if none is known',
    'store',
    async () => (eventStore.kind === 'sqlite' ? [['sqlite', (readLastBackupTime(dataDir) ?? 0) / 1000]] : []),
  )
