import { parseUnverifiedCheckpoint } from '../../notes/checkpoint.js'
import { CheckpointRefusedError } from '../continuity.js'
import { getFileName, latestFileName, SinkConflictError, type CheckpointSink } from './sink-files.js'

/** A directory or a bucket. Each method throws an error that is safe to show if the storage fails. */
export interface SinkStorage {
  readonly name: string
  /** If false, an interrupted write can leave a partial file. */
  readonly hasAtomicWrites: boolean
  readonly inspect?: CheckpointSink['inspect']
  /** Returns true if replacing a file is known to keep its old version. */
  keepsVersions(): boolean
  /** Only for storage that looks empty when it is missing. */
  assertExists?(): Promise<void>
  list(): AsyncIterable<string>
  /** Returns undefined if the file does not exist. */
  read(file: string): Promise<string | undefined>
  /** Reads the oldest version of a file. Object Lock protects that version, but allows a later one or a delete marker to hide it. */
  readOriginal(file: string): Promise<string | undefined>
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

/** How often `latest.txt` is replaced if each replacement leaves a version behind, which Object Lock keeps for years. */
const versionedCopyIntervalMs = 3_600_000

const compareNewestFirst = (a: CheckpointFile, b: CheckpointFile): number => b.restore - a.restore || b.size - a.size

/** Creates a sink that finds its newest checkpoint by the names of its files. */
export const createListingSink = (storage: SinkStorage): CheckpointSink => {
  /** The newest known checkpoint, and the last known content of `latest.txt`. */
  let cache: { readonly note: string | undefined; readonly copy: string | undefined } | undefined
  let listedRestore = 0
  let copyDueAt = 0

  const replaceCopyIfDue = async (note: string): Promise<void> => {
    if (performance.now() < copyDueAt) {
      return
    }
    try {
      await storage.replace(latestFileName, note)
      cache = { note, copy: note }
      copyDueAt = storage.keepsVersions() ? performance.now() + versionedCopyIntervalMs : 0
    } catch {
      // The storage may be write-once, and nothing depends on the copy.
    }
  }

  return {
    name: storage.name,
    inspect: storage.inspect,
    latest: async (mustExist, { origin, mayUseCache = false } = {}) => {
      if (mustExist) {
        await storage.assertExists?.()
      }
      const content = await storage.read(latestFileName)
      const copy = content !== undefined && (await mayBePartlyWritten(storage, content, listedRestore, origin)) ? undefined : content
      if (mayUseCache && cache && copy === cache.copy) {
        return cache.note
      }
      if (mayUseCache && cache && getSize(copy) > getSize(cache.copy)) {
        // Another instance has moved the copy forward.
        cache = { note: getSize(copy) >= getSize(cache.note) ? copy : cache.note, copy }
        return cache.note
      }
      const newest = await readNewestFile(storage)
      listedRestore = newest?.restore ?? 0
      // The numbered file is written first, so without one, no write of the copy can be in flight.
      cache = newest ? { note: selectNote(newest, copy, origin), copy } : { note: content, copy: content }
      return cache.note
    },
    lastRestoreNumber: async () => (await listNewestFiles(storage))[0]?.restore ?? 0,
    getListedRestoreNumber: () => listedRestore,
    put: async (size, note, restore = 0) => {
      const file = getFileName(size, restore)
      const isStored = (await storage.create(file, note)) || (await storage.read(file)) === note
      if (!isStored) {
        throw new SinkConflictError(storage.name, file)
      }
      if (restore > listedRestore) {
        // The copy may hold a checkpoint that the restore lost.
        listedRestore = restore
        copyDueAt = 0
      }
      cache = { note, copy: cache?.copy }
      await replaceCopyIfDue(note)
    },
    refreshCopy: async () => {
      if (storage.keepsVersions() && cache?.note !== undefined && cache.note !== cache.copy) {
        await replaceCopyIfDue(cache.note)
      }
    },
  }
}

const getSize = (note = ''): number => parseUnverifiedCheckpoint(note)?.size ?? -1

/**
 * Without atomic writes, a reader can find `latest.txt` cut short, or mixed with its previous content. Its broken signature would look like
 * a loss of events.
 */
const mayBePartlyWritten = async (storage: SinkStorage, copy: string, restore: number, origin?: string): Promise<boolean> => {
  const isForeign = origin !== undefined && !`${origin}\n`.startsWith(copy.slice(0, origin.length + 1))
  if (storage.hasAtomicWrites || isForeign) {
    return false
  }
  if (!/\n\n(— .+\n)+$/.test(copy)) {
    return true
  }
  const original = (await storage.read(getFileName(getSize(copy), restore))) ?? ''
  const hasSameOrigin = original.startsWith(copy.slice(0, copy.indexOf('\n') + 1))
  return hasSameOrigin && original.endsWith('\n') && original !== copy
}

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

type StoredCheckpoint = CheckpointFile & { readonly note: string }

/** @throws CheckpointRefusedError if the file was altered. Skipping it would hide a rollback to an earlier checkpoint. */
const readNewestFile = async (storage: SinkStorage): Promise<StoredCheckpoint | undefined> => {
  for (let files = await listNewestFiles(storage); files.length > 0; files = await listNewestFiles(storage, files.at(-1))) {
    for (const { size, restore } of files) {
      const file = getFileName(size, restore)
      const note = (await storage.readOriginal(file)) ?? ''
      const isComplete = note.endsWith('\n')
      if (!isComplete && !storage.hasAtomicWrites) {
        continue
      }
      const checkpoint = parseUnverifiedCheckpoint(note)
      if (!isComplete || (checkpoint && checkpoint.size !== size)) {
        throw new CheckpointRefusedError(
          'inconsistent',
          `the sink ${storage.name} contains a ${file} that is not a checkpoint of ${size} events`,
        )
      }
      return { size, restore, note }
    }
  }
  return undefined
}

/** Chooses between the newest file and `copy`, the content of `latest.txt`. */
const selectNote = ({ size, restore, note }: StoredCheckpoint, copy = '', origin?: string): string => {
  if (origin !== undefined && !note.startsWith(`${origin}\n`)) {
    return note
  }
  // The caller must see a copy from another ledger, and a copy whose own file was removed. Sizes are not comparable across a restore.
  const hasOtherOrigin = !note.startsWith(/^.*\n?/.exec(copy)![0])
  return hasOtherOrigin || (restore === 0 && getSize(copy) >= size) ? copy : note
}
