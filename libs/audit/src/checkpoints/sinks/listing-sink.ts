import { parseUnverifiedCheckpoint } from '../../notes/checkpoint.js'
import { getFileName, latestFileName, SinkConflictError, type CheckpointSink } from './sink-files.js'

/** A directory or a bucket. Each method throws an error that is safe to show if the storage fails. */
export interface SinkStorage {
  readonly name: string
  /** Only for storage that looks empty when it is missing. */
  assertExists?(): Promise<void>
  list(): AsyncIterable<string>
  /** Returns undefined if the file does not exist. */
  read(file: string): Promise<string | undefined>
  /** Returns false if the file already exists. */
  create(file: string, content: string): Promise<boolean>
  replace(file: string, content: string): Promise<void>
}

interface CheckpointFile {
  readonly size: number
  readonly restore: number
}

/** A full disk can leave a run of empty files, so each listing keeps several candidates. */
const candidatesPerListing = 100

const compareNewestFirst = (a: CheckpointFile, b: CheckpointFile): number => b.restore - a.restore || b.size - a.size

/** Creates a sink that finds its newest checkpoint by the names of its files. */
export const createListingSink = (storage: SinkStorage): CheckpointSink => {
  /**
   * The newest checkpoint, as long as `latest.txt` is known to follow it. A listing grows by one file per checkpoint, so it is repeated only
   * if `latest.txt` cannot be replaced or moves backward.
   */
  let confirmedNote: string | undefined
  return {
    name: storage.name,
    latest: async (mustExist) => {
      if (mustExist) {
        await storage.assertExists?.()
      }
      const copy = await storage.read(latestFileName)
      const isCurrent = confirmedNote !== undefined && (copy === confirmedNote || getSize(copy) > getSize(confirmedNote))
      const note = isCurrent ? copy : await findNewestNote(storage, copy)
      confirmedNote = note === copy ? note : undefined
      return note
    },
    lastRestoreNumber: async () => (await listNewestFiles(storage))[0]?.restore ?? 0,
    put: async (size, note, restore) => {
      const file = getFileName(size, restore)
      if (!(await storage.create(file, note)) && (await storage.read(file)) !== note) {
        throw new SinkConflictError(storage.name, file)
      }
      try {
        await storage.replace(latestFileName, note)
        confirmedNote = note
      } catch {
        confirmedNote = undefined
      }
    },
  }
}

const getSize = (note = ''): number => parseUnverifiedCheckpoint(note)?.size ?? -1

const listNewestFiles = async (storage: SinkStorage, olderThan?: CheckpointFile): Promise<readonly CheckpointFile[]> => {
  let files: CheckpointFile[] = []
  const selectNewest = (): CheckpointFile[] => files.toSorted(compareNewestFirst).slice(0, candidatesPerListing)
  for await (const name of storage.list()) {
    const [, size, restore = 0] = /^checkpoint-(\d+)(?:\.(\d+))?\.txt$/.exec(name) ?? []
    const file = { size: Number(size), restore: Number(restore) }
    if (size !== undefined && (!olderThan || compareNewestFirst(olderThan, file) < 0)) {
      files.push(file)
    }
    if (files.length > 10 * candidatesPerListing) {
      files = selectNewest()
    }
  }
  return selectNewest()
}

/** @param copy The content of `latest.txt`. */
const findNewestNote = async (storage: SinkStorage, copy: string | undefined): Promise<string | undefined> => {
  for (let files = await listNewestFiles(storage); files.length > 0; files = await listNewestFiles(storage, files.at(-1))) {
    for (const { size, restore } of files) {
      const note = await storage.read(getFileName(size, restore))
      // A file without its final line break is left from an interrupted write.
      if (note?.endsWith('\n')) {
        // The caller must see a copy from another ledger, and a copy whose own file was removed. Sizes are not comparable across a restore.
        const hasOtherOrigin = !note.startsWith(/^.*\n?/.exec(copy ?? '')![0])
        return hasOtherOrigin || (restore === 0 && getSize(copy) >= size) ? copy : note
      }
    }
  }
  return copy
}
