import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import type { CallbackTarget } from './callback-sender.js'
import type { AutoDestroyTimers } from './rooms/auto-destroy.js'
import type { SandboxRoom } from './rooms/room.js'

/** State that survives a restart. */
interface KeptState {
  readonly version: 1
  readonly rooms: readonly SandboxRoom[]
  readonly timers: AutoDestroyTimers
  readonly callbacks: CallbackTarget
}

const WRITE_AFTER_MS = 200

/** @throws if the file is there and is not one of ours: better no sandbox than one that overwrites something else */
export function readStateFile(path: string): KeptState | undefined {
  if (!existsSync(path)) {
    return undefined
  }
  const state = JSON.parse(readFileSync(path, 'utf8')) as Partial<KeptState> | null
  if (state?.version !== 1 || !Array.isArray(state.rooms)) {
    throw new Error(`${path} is not a state file of the sandbox`)
  }
  return state as KeptState
}

/** Keeps the state in one JSON file, replaced as a whole: a reader or a crash sees the old one or the new one. */
export function createStateFile(path: string, state: () => KeptState) {
  let timer: NodeJS.Timeout | undefined
  const write = () => {
    clearTimeout(timer)
    timer = undefined
    mkdirSync(dirname(path), { recursive: true })
    // It can hold the callback token: readable by its owner alone.
    writeFileSync(`${path}.new`, JSON.stringify(state()), { mode: 0o600 })
    renameSync(`${path}.new`, path)
  }
  return {
    /** Something changed: writes soon. */
    scheduleWrite: () => void (timer ??= setTimeout(write, WRITE_AFTER_MS).unref()),
    flush: () => timer && write(),
  }
}
