import type { OpenedStore } from '#ledger/open'
import { formatCount } from '../common/run-command.js'
import { createNoteFinding, type DoctorFinding } from './finding.js'

const maxListedErasures = 10
const remedy = 'To remove it, migrate to a new server: see docs/how-to/migrate-to-eventstoredb.md#remove-erased-data-from-disk'

/** Reports the erasures whose data the server still has on disk, although the service masks it. */
export const checkErasedDataOnDisk = async ({ store }: OpenedStore): Promise<readonly DoctorFinding[]> => {
  if ((await store.syncRewrites()) < 0n) {
    return []
  }
  // Every erasure ends by rewriting its own journal entry, and a migration copies only the rewritten version.
  const journal = await Array.fromAsync(store.readStream('erasing'))
  const erasures = journal.filter(({ type, position }) => type === 'ErasureBegun' && store.isMasked(position))
  if (erasures.length === 0) {
    const subject = "a webhook's former settings, or data that retention has emptied"
    return [createNoteFinding('erasures', `the server's disk still has ${subject}. ${remedy}`)]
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
