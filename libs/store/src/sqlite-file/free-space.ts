import { existsSync, statfsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import type { DatabaseSync } from 'node:sqlite'

export interface DiskSpace {
  readonly freeBytes: number
  /** The space that bulk work must leave for callbacks. */
  readonly reservedBytes: number
}

const reserve = { shareOfDisk: 0.05, minBytes: 8e6, maxBytes: 250e6 }

/** Measures the disk of a path, which need not exist yet. Returns undefined if the file system does not report its size. */
export const readDiskSpace = (path: string): DiskSpace | undefined => {
  let existingPath = resolve(path)
  while (!existsSync(existingPath) && existingPath !== dirname(existingPath)) {
    existingPath = dirname(existingPath)
  }
  try {
    const { bavail, frsize: blockBytes, blocks } = statfsSync(existingPath)
    const reservedBytes = Math.min(Math.max(Math.round(blocks * blockBytes * reserve.shareOfDisk), reserve.minBytes), reserve.maxBytes)
    return blocks > 0 ? { freeBytes: bavail * blockBytes, reservedBytes } : undefined
  } catch {
    return undefined
  }
}

export class NotEnoughSpaceError extends Error {
  override readonly name = 'NotEnoughSpaceError'
}

/**
 * Checks that `bytes` can be written at a path.
 * @param options.keepsReserve Pass false for a disk that callbacks are not written to.
 * @throws NotEnoughSpaceError
 */
export const assertFreeSpace = (path: string, bytes: number, { keepsReserve = true } = {}): void => {
  const space = readDiskSpace(path)
  if (!space) {
    return
  }
  const reservedBytes = keepsReserve ? space.reservedBytes : 0
  if (space.freeBytes < bytes + reservedBytes) {
    const reserveNote = keepsReserve ? `, including ${Math.ceil(reservedBytes / 1e6)} MB that stay free for callbacks` : ''
    throw new NotEnoughSpaceError(
      `It needs ${Math.ceil((bytes + reservedBytes) / 1e6)} MB of free space${reserveNote}, but the disk of ${path} has ${Math.floor(space.freeBytes / 1e6)} MB.`,
    )
  }
}

/** Returns the size of a database without its unused pages, which is the most that a compacted copy needs. */
export const measureUsedBytes = (db: DatabaseSync): number => {
  const query = 'SELECT (page_count - freelist_count) * page_size AS bytes FROM pragma_page_count, pragma_freelist_count, pragma_page_size'
  return Number(db.prepare(query).get()!['bytes'])
}
