import { downloadText } from '../components/download.js'
import { useIntegrityCheck } from './integrity-check.js'

const storageKey = 'downloadedCheckpointSize'

/** Saves a checkpoint as a file, and remembers its size. A filtered export verifies against it only with a proof for that size. */
export const downloadCheckpoint = ({ note, size }: { readonly note: string; readonly size: number }): void => {
  downloadText('checkpoint.txt', 'text/plain', note)
  localStorage.setItem(storageKey, String(size))
}

/** Returns the export parameter that adds a proof for the checkpoint that this browser downloaded last. */
export const useConsistencyParam = (): { readonly consistentWith?: string } => {
  const { data } = useIntegrityCheck()
  const size = localStorage.getItem(storageKey)
  // A larger checkpoint may belong to an earlier ledger at this URL, and the service would reject the export.
  return size !== null && data && 'last' in data && Number(size) <= data.last.size ? { consistentWith: size } : {}
}
