import type { OpenedStore } from '#ledger/open'
import { formatCount } from '../common/run-command.js'
import { createNoteFinding, type DoctorFinding } from './finding.js'

const maxListedErasures = 10
const remedy = 'To remove it, migrate to a new server: see docs/how-to/migrate-to-eventstoredb.md#remove-erased-data-from-disk'

/** Reports the erasures whose data the server still has on disk, although the service masks it. */
export const checkErasedDataOnDisk = async ({ store, maskedEvents }: OpenedStore): Promise<readonly DoctorFinding[]> => {
  if (!maskedEvents || maskedEvents.isEmpty()) {
    return []
  }
  // Every erasure ends by rewriting its own journal entry, and a migration copies only the rewritten version.
  const journal = await Array.fromAsync(store.readStream('erasing'))
  const erasures = journal.filter(({ type, position }) => type === 'ErasureBegun' && maskedEvents.has(position))
  if (erasures.length === 0) {
    return [createNoteFinding('erasures', `data that retention has emptied is still on the server's disk. ${remedy}`)]
  }
  const oldest = erasures
    .slice(0, maxListedErasures)
    .map(({ data, metadata }) => `${String(data['erasureId'])} (${String(metadata['recordedAt']).slice(0, 10)})`)
  return [
    createNoteFinding(
      'erasures',
      `the data of ${formatCount(erasures.length, 'erasure')} is still on the server's disk. ${remedy}. Oldest first: ${oldest.join(', ')}`,
    ),
  ]
}
