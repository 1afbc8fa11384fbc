import { readFileSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { createDirectoryDurably, replaceFileAtomicallySync } from '#files'
import { decodeText } from '#formats'
import type { CallbackTarget } from './callback-sender.js'
import type { AutoDestroyTimers } from './commands/auto-destroy.js'
import type { SandboxRoom } from './rooms/room.js'

/** State that survives a restart. */
interface SavedState {
  readonly version: 1
  readonly rooms: readonly SandboxRoom[]
  readonly timers: AutoDestroyTimers
  readonly callbacks: CallbackTarget
}

const WRITE_DELAY_MS = 200

/**
 * Reads the saved state, or returns undefined if the file is missing or empty.
 * @throws if the file is not a sandbox state file. Failing to start is safer than overwriting it.
 */
export function readStateFile(path: string): SavedState | undefined {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (!stats || (stats.isFile() && stats.size === 0)) {
    return undefined
  }
  const state = JSON.parse(decodeText(readFileSync(path))) as Partial<SavedState> | null
  if (state?.version !== 1 || !Array.isArray(state.rooms)) {
    throw new Error(`${path} is not a sandbox state file`)
  }
  // State files from earlier releases have no `seats` field.
  const rooms = state.rooms.map((room: SandboxRoom) => ({ ...room, seats: room.seats ?? [] }))
  return { ...(state as SavedState), rooms }
}

/** Saves the state to a JSON file. The file is replaced atomically, so neither a reader nor a crash can see a partial write. */
export function createStateFile(path: string, state: () => SavedState) {
  let timer: NodeJS.Timeout | undefined
  const write = () => {
    clearTimeout(timer)
    timer = undefined
    createDirectoryDurably(dirname(path))
    // Only the owner may read the file, because it can contain the callback token.
    replaceFileAtomicallySync(path, JSON.stringify(state()))
  }
  return {
    /** Schedules a write, unless one is already pending. */
    scheduleWrite: () => void (timer ??= setTimeout(write, WRITE_DELAY_MS).unref()),
    flush: () => timer && write(),
  }
}
