import { systemOperator } from '#live-engine/wire'
import { endRoom } from '../commands/change-room.js'
import type { SandboxActor, SandboxRoom } from './room.js'
import type { SandboxContext } from './context.js'

/** The three waits of live-engine §6 in ms; null = that rule is off. The vendor's own ranges are not enforced, so that a test need not wait. */
export interface AutoDestroyTimers {
  /** Rule 1: somebody had entered, then the room is empty for so long. Vendor: on, 30 minutes. */
  readonly afterNoUsersMs: number | null
  /** Rule 2: the owner left and did not come back. Vendor: off. */
  readonly afterOwnerLeaveMs: number | null
  /** Rule 3: the owner's heartbeat was lost and did not resume. Vendor: off. */
  readonly afterOwnerOfflineMs: number | null
}

export const defaultTimers: AutoDestroyTimers = { afterNoUsersMs: 30 * 60_000, afterOwnerLeaveMs: null, afterOwnerOfflineMs: null }

/** Reads the body of `PUT /_sandbox/timers`; other timers get their default. */
export function parseTimers(body: Record<string, unknown>): { timers: AutoDestroyTimers } | { errors: Record<string, string> } {
  const errors: Record<string, string> = {}
  for (const [name, value] of Object.entries(body)) {
    if (!Object.hasOwn(defaultTimers, name)) {
      errors[name] = 'is not a known timer'
    } else if (value !== null && !(Number.isSafeInteger(value) && Number(value) >= 0)) {
      errors[name] = 'must be milliseconds, or null for off'
    }
  }
  return Object.keys(errors).length > 0 ? { errors } : { timers: { ...defaultTimers, ...body } }
}

/** The limit of setTimeout. */
const MAX_TIMER_MS = 2 ** 31 - 1

/**
 * When the platform ends a room by itself (live-engine §6), in Unix ms; Infinity = not foreseen. A room that nobody ever
 * entered stays. Bots in a room exempt it from rule 1, an owner who is a bot from rules 2 and 3.
 */
function dueAt(room: SandboxRoom, timers: AutoDestroyTimers): number {
  const ownerIsBot = room.bots.includes(room.owner)
  const waits: (readonly [since: number | null, wait: number | null, exempt: boolean])[] = [
    [room.emptySince, timers.afterNoUsersMs, room.bots.length > 0],
    [room.ownerLeftAt, timers.afterOwnerLeaveMs, ownerIsBot],
    [room.ownerLostAt, timers.afterOwnerOfflineMs, ownerIsBot],
  ]
  return Math.min(...waits.map(([since, wait, exempt]) => (since === null || wait === null || exempt ? Infinity : since + wait)))
}

/** Ends rooms as they fall due. All three causes look alike from outside: DestroyBySystem by @TIM#SYSTEM. */
export function createAutoDestroy(world: SandboxContext, timers: AutoDestroyTimers, ended: () => void) {
  let alarm: NodeJS.Timeout | undefined
  let alarmAt = Infinity

  const set = (at: number) => {
    if (at >= alarmAt) {
      return
    }
    clearTimeout(alarm)
    alarmAt = at
    alarm = setTimeout(sweep, Math.min(Math.max(at - world.now(), 0), MAX_TIMER_MS)).unref()
  }

  const sweep = () => {
    alarmAt = Infinity
    for (const room of world.rooms.active()) {
      const due = dueAt(room, timers)
      if (due > world.now()) {
        set(due)
      } else {
        endRoom(world, platform, room, 'DestroyBySystem')
        ended()
      }
    }
  }

  return {
    /** Something changed (a room or the timers): looks again soon when the next room falls due. Thousands of changes are one sweep. */
    scheduleSweep: () => set(world.now() + 5),
    stop: () => clearTimeout(alarm),
  }
}

/** ClientIP and OptPlatform of a system destroy are not documented; the list of platforms has `Unknown` for such cases. */
const platform: SandboxActor = { account: systemOperator, platform: 'Unknown', clientIp: '127.0.0.1', responseSent: Promise.resolve() }
