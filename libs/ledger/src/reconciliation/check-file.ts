import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Logger } from 'pino'
import { mapWithoutBlocking, PeriodicTask, yieldIfBusy } from '#async'
import type { RoomIndex } from '#index'
import { fieldChecks } from '#room'
import { StateFile } from '../common/state-file.js'
import type { RoomChecks, UnchangedRoomCache } from '../rooms/unchanged-checks.js'

const { arrayOf, isString, isTime, objectWith, optional } = fieldChecks

export interface CheckFileDeps {
  readonly dataDir: string
  readonly cache: UnchangedRoomCache
  readonly roomIndex: Pick<RoomIndex, 'activeRooms' | 'status'>
  readonly logger: Logger
}

type SavedRoom = RoomChecks & { readonly key: string }

/** A crash forgets the checks since the last save. */
const saveIntervalMs = 20_000
const pruneIntervalMs = 600_000
const pageSize = 500

const isRevision: fieldChecks.Check = (value) => Number.isSafeInteger(value) && Number(value) >= 0
const isCheck = objectWith({
  observedAt: isTime,
  checkedAt: optional(isTime),
  fields: arrayOf(isString),
  lastEvent: optional(objectWith({ revision: isRevision, key: isString })),
})
const areSavedRooms = arrayOf(objectWith({ key: isString, room: optional(isCheck), seats: optional(isCheck) }))

/**
 * Keeps the last checks of the active rooms in `DATA_DIR/checks.json`. A broadcast that ends while the service is stopped then counts up
 * to its last check. The file is not in `derived/`, because the log cannot rebuild it.
 */
export class CheckFile {
  private readonly file: StateFile
  private readonly saveTask = new PeriodicTask({ intervalMs: saveIntervalMs, run: () => this.save(), onError: () => undefined })
  /** A failed run only leaves some ended rooms in the file until the next run. */
  private readonly pruneTask = new PeriodicTask({
    intervalMs: pruneIntervalMs,
    run: (signal) => this.prune(signal),
    onError: () => undefined,
  })

  /** Loads the file into the cache. */
  constructor(private readonly deps: CheckFileDeps) {
    this.file = new StateFile(join(deps.dataDir, 'checks.json'), deps.logger)
    for (const { key, ...checks } of this.read()) {
      deps.cache.checksByRoomKey.set(key, checks)
    }
  }

  start(): void {
    this.saveTask.start()
    this.pruneTask.start()
  }

  /** Saves the file without waiting for the store or the vendor. */
  async stop(): Promise<void> {
    void this.pruneTask.stop()
    await Promise.all([this.saveTask.stop(), this.save()])
  }

  private read(): readonly SavedRoom[] {
    const { path } = this.file
    const rooms: unknown = this.file.tryRead(JSON.parse)
    if (areSavedRooms(rooms)) {
      return rooms as readonly SavedRoom[]
    }
    if (existsSync(path)) {
      this.deps.logger.warn({ file: path }, `${path} cannot be read, so the next changes that checks find get wider time bounds`)
    }
    return []
  }

  private async save(): Promise<void> {
    const { checksByRoomKey } = this.deps.cache
    if (checksByRoomKey.size === 0 && !existsSync(this.file.path)) {
      return
    }
    await this.file.save(async () => {
      const rooms = await mapWithoutBlocking([...checksByRoomKey], ([key, checks]) => JSON.stringify({ key, ...checks }))
      return `[${rooms.join(',\n')}]`
    })
  }

  /** Forgets the rooms that have ended. */
  private async prune(signal: AbortSignal): Promise<void> {
    const { cache, roomIndex } = this.deps
    const endedKeys = new Set(cache.checksByRoomKey.keys())
    let after: string | undefined
    do {
      if (endedKeys.size === 0 || signal.aborted || !roomIndex.status().caughtUp) {
        return
      }
      const roomIds = roomIndex.activeRooms({ limit: pageSize, after })
      for (const roomId of roomIds) {
        endedKeys.delete((await cache.readRoomKey(roomId)) ?? '')
        await yieldIfBusy()
      }
      after = roomIds.at(-1)
    } while (after !== undefined)
    for (const key of endedKeys) {
      cache.checksByRoomKey.delete(key)
    }
  }
}
