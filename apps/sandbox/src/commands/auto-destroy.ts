import { vendorSystemAccount } from '#live-engine/wire'
import type { SandboxActor } from '../actor.js'
import { destroyRoomWithCause } from './change-room.js'
import type { SandboxRoom } from '../rooms/room.js'
import { withRoom, type SandboxContext } from '../rooms/context.js'

/**
 * The delays, in milliseconds, after which a room is destroyed automatically. Null disables a timer. The vendor's allowed ranges are
 * not enforced, so that tests can use short delays.
 */
export interface AutoDestroyTimers {
  /** How long a room may stay empty after its last user has left. The vendor's default is 30 minutes. */
  readonly afterNoUsersMs: number | null
  /** The delay before a room is destroyed after its owner leaves. The vendor disables this timer by default. */
  readonly afterOwnerLeaveMs: number | null
  /** The delay before a room is destroyed after its owner's heartbeat is lost. The vendor disables this timer by default. */
  readonly afterOwnerOfflineMs: number | null
}

export const defaultTimers: AutoDestroyTimers = { afterNoUsersMs: 30 * 60_000, afterOwnerLeaveMs: null, afterOwnerOfflineMs: null }

/** Parses the body of `PUT /_sandbox/timers`. Omitted timers are reset to their defaults. */
export function parseTimers(body: Record<string, unknown>): { timers: AutoDestroyTimers } | { errors: Record<string, string> } {
  const errors: Record<string, string> = {}
  for (const [name, value] of Object.entries(body)) {
    if (!Object.hasOwn(defaultTimers, name)) {
      errors[name] = 'is not a known timer'
    } else if (value !== null && !(Number.isSafeInteger(value) && Number(value) >= 0)) {
      errors[name] = 'must be a number of milliseconds, or null to disable the timer'
    }
  }
  return Object.keys(errors).length > 0 ? { errors } : { timers: { ...defaultTimers, ...body } }
}

/** The longest delay that `setTimeout` supports. */
const MAX_TIMER_MS = 2 ** 31 - 1

/**
 * Returns when the room will be destroyed automatically (Unix milliseconds), or Infinity if no timer is running. A room that nobody has
 * ever entered is never destroyed. The empty-room timer does not run while a bot is in the room. The owner-left and owner-offline timers
 * do not run if the owner is a bot.
 */
function getDestroyTime(room: SandboxRoom, timers: AutoDestroyTimers): number {
  const ownerIsBot = room.bots.includes(room.owner)
  const countdowns: (readonly [since: number | null, wait: number | null, exempt: boolean])[] = [
    [room.emptySince, timers.afterNoUsersMs, room.bots.length > 0],
    [room.ownerLeftAt, timers.afterOwnerLeaveMs, ownerIsBot],
    [room.ownerLostAt, timers.afterOwnerOfflineMs, ownerIsBot],
  ]
  return Math.min(...countdowns.map(([since, wait, exempt]) => (since === null || wait === null || exempt ? Infinity : since + wait)))
}

/** Destroys rooms when their timers expire. The callback always reports the cause `DestroyBySystem` and the account `@TIM#SYSTEM`. */
export function createAutoDestroyScheduler(context: SandboxContext, timers: AutoDestroyTimers, onDestroyed: () => void) {
  let sweepTimer: NodeJS.Timeout | undefined
  let nextSweepAt = Infinity

  const scheduleSweepAt = (at: number) => {
    if (at >= nextSweepAt) {
      return
    }
    clearTimeout(sweepTimer)
    nextSweepAt = at
    sweepTimer = setTimeout(sweep, Math.min(Math.max(at - context.now(), 0), MAX_TIMER_MS)).unref()
  }

  const sweep = () => {
    nextSweepAt = Infinity
    for (const room of context.rooms.active()) {
      const destroyAt = getDestroyTime(room, timers)
      if (destroyAt > context.now()) {
        scheduleSweepAt(destroyAt)
      } else {
        destroyRoomWithCause(context, systemActor, room, 'DestroyBySystem')
        onDestroyed()
      }
    }
  }

  return {
    /** Schedules a scan for expired rooms after a room or timer changes. A short delay batches many changes into one scan. */
    scheduleSweep: () => scheduleSweepAt(context.now() + 5),
    stop: () => clearTimeout(sweepTimer),
  }
}

/** The actor for automatic room destruction. The vendor does not document its ClientIP or OptPlatform, so the platform is `Unknown`. */
const systemActor: SandboxActor = {
  account: vendorSystemAccount,
  platform: 'Unknown',
  clientIp: '127.0.0.1',
  responseSent: Promise.resolve(),
}

/** Destroys a room at once, as an expired timer does. */
export const autoDestroyRoom = withRoom((context, _actor, room) => destroyRoomWithCause(context, systemActor, room, 'DestroyBySystem'))
