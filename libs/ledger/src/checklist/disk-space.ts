import { existsSync, statSync } from 'node:fs'
import { getReadModelFilePath } from '#index/projectors'
import type { ChecklistItem, Settings } from '#platform/settings'
import { readDiskSpace } from '#store/sqlite-file'

type DiskSettings = Pick<Settings, 'dataDir' | 'eventStore'>

export interface DiskMeasurement {
  /** `data` is the disk of `DATA_DIR`, and `store` is the disk of the SQLite ledger. They are usually the same. */
  readonly disk: 'data' | 'store'
  readonly path: string
  readonly freeBytes: number
  /** The free space below which operators are warned. It is enough for a compaction. */
  readonly neededBytes: number
  readonly isNearlyFull: boolean
}

/** A disk is nearly full below this multiple of the space that is reserved for callbacks. */
const warningFactor = 4

const readFileSize = (file: string): number => (existsSync(file) ? (statSync(file, { throwIfNoEntry: false })?.size ?? 0) : 0)

const measureDisk = (disk: DiskMeasurement['disk'], path: string, compactionBytes: number): readonly DiskMeasurement[] => {
  const space = readDiskSpace(path)
  if (!space) {
    return []
  }
  const { freeBytes, reservedBytes } = space
  const warningBytes = warningFactor * reservedBytes
  const neededBytes = Math.max(warningBytes, reservedBytes + compactionBytes)
  return [{ disk, path, freeBytes, neededBytes, isNearlyFull: freeBytes < warningBytes }]
}

/** Measures the local disks that callbacks are written to. */
export const measureDisks = ({ dataDir, eventStore }: DiskSettings): readonly DiskMeasurement[] => {
  const readModelSizes = (['directory', 'audit'] as const).map((name) => readFileSize(getReadModelFilePath(dataDir, name)))
  return [
    ...measureDisk('data', dataDir, 2 * Math.max(...readModelSizes)),
    ...(eventStore.kind === 'sqlite' ? measureDisk('store', eventStore.path, readFileSize(eventStore.path)) : []),
  ]
}

export const checkDiskSpace = (settings: DiskSettings): readonly ChecklistItem[] => {
  const id = 'disk-space'
  const disks = measureDisks(settings)
  const lowDisk = disks.find(({ isNearlyFull }) => isNearlyFull) ?? disks.find(({ freeBytes, neededBytes }) => freeBytes < neededBytes)
  if (!lowDisk) {
    const freeBytes = Math.min(...disks.map((disk) => disk.freeBytes))
    return disks.length === 0 ? [] : [{ id, ok: true, detail: `${Math.floor(freeBytes / 1e6)} MB are free` }]
  }
  const { disk, path, freeBytes, neededBytes, isNearlyFull } = lowDisk
  const variable = disk === 'data' ? 'DATA_DIR' : 'EVENT_STORE_URL'
  const risk = isNearlyFull ? 'Callbacks are missed once it is full' : 'Erased and expired data stays on disk until a compaction fits'
  const detail = `${variable}: the disk of ${path} has ${Math.floor(freeBytes / 1e6)} MB of free space, and should have ${Math.ceil(neededBytes / 1e6)} MB. ${risk}. Free some space, or enlarge the disk`
  return [{ id, ok: false, isUrgent: isNearlyFull, detail }]
}
