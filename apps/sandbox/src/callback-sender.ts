import { setTimeout as sleep } from 'node:timers/promises'
import { Agent, request } from 'undici'
import { addCallbackQuery, callbackCommands, memberStateChangedCommand } from '#live-engine/wire'
import type { FaultInjector } from './control/faults.js'
import type { SandboxActor } from './rooms/room.js'
import type { SandboxSettings } from './settings.js'

export const supportedCallbackCommands: readonly string[] = [...Object.values(callbackCommands), memberStateChangedCommand]

/** The target of callbacks: one address per application, with the commands chosen for it. Changes take effect at once (vendor: 2 minutes). */
export interface CallbackTarget {
  url?: string
  commands: readonly string[]
  token?: string
  tokenEnabled: boolean
}

/** Commands whose documented example address carries neither ClientIP nor OptPlatform (trtc 72553, 72554). */
const withoutOrigin: ReadonlySet<string> = new Set([callbackCommands.ownerChanged, callbackCommands.adminsChanged])

/** The outcome of one callback; kept for `GET /_sandbox/callbacks`. */
export interface CallbackDelivery {
  readonly command: string
  readonly roomId: string
  readonly eventTime: number
  status: 'pending' | 'delivered' | 'failed' | 'dropped' | 'cancelled'
  attempts: number
  httpStatus?: number
}

/** The JSON of a callback. Fields are those of live-engine §2. */
type CallbackBody = Readonly<{ CallbackCommand: string; EventTime: number; [field: string]: unknown }>

const LOG_LENGTH = 1000
const SHUFFLE_WINDOW_MS = 500
const RETRY_PAUSE_MS = 500

interface Callback {
  readonly delivery: CallbackDelivery
  readonly json: string
  readonly actor: SandboxActor
  readonly notBefore: number
}

/**
 * Sends callbacks the way the vendor does: after the REST answer, over kept connections, with a time limit and without a second
 * try. One room's callbacks follow one another in the order of what happened, unless a fault is set; rooms do not wait for each other.
 */
export function createCallbackSender(settings: SandboxSettings, target: CallbackTarget, faults: FaultInjector, now: () => number) {
  const agent = new Agent({ connections: 64, pipelining: 1 })
  const lanes = new Map<string, Promise<void>>()
  const held = new Map<string, Callback[]>()
  const log: CallbackDelivery[] = []
  const inFlight = new Set<Promise<void>>()
  let stop = new AbortController()

  const enqueue = (callback: Callback) => {
    const { roomId } = callback.delivery
    const { signal } = stop
    const lane = (lanes.get(roomId) ?? Promise.resolve()).then(() => deliver(callback, signal))
    lanes.set(roomId, lane)
    track(lane)
    void lane.finally(() => lanes.get(roomId) === lane && lanes.delete(roomId))
  }
  const track = (work: Promise<void>) => {
    inFlight.add(work)
    void work.finally(() => inFlight.delete(work))
  }

  const hold = async (callbacks: Callback[], roomId: string): Promise<void> => {
    const waiting = held.get(roomId)
    if (waiting) {
      return void waiting.push(...callbacks)
    }
    held.set(roomId, callbacks)
    const { signal } = stop
    await sleep(SHUFFLE_WINDOW_MS, undefined, { signal, ref: false }).catch(() => undefined)
    if (signal.aborted) {
      return
    }
    held.delete(roomId)
    faults.shuffle(callbacks, roomId).forEach(enqueue)
  }

  const deliver = async ({ delivery, json, actor, notBefore }: Callback, signal: AbortSignal): Promise<void> => {
    try {
      await actor.responseSent
      const wait = notBefore - now()
      if (wait > 0) {
        await sleep(wait, undefined, { signal, ref: false })
      }
      for (let left = faults.settings().callbacks.retry; !signal.aborted; left -= 1) {
        delivery.attempts += 1
        const status = await post(delivery.command, json, actor, signal)
        if (status !== undefined) {
          delivery.httpStatus = status
        }
        if (status === 200) {
          delivery.status = 'delivered'
          return
        }
        if (left <= 0) {
          break
        }
        await sleep(RETRY_PAUSE_MS, undefined, { signal, ref: false })
      }
    } catch (error) {
      if (!signal.aborted) {
        throw error
      }
    }
    // The other copy of a doubled callback may have arrived.
    if (delivery.status === 'pending') {
      delivery.status = signal.aborted ? 'cancelled' : 'failed'
    }
  }

  /** @returns the HTTP status, undefined when there was none in time. The body is of no interest: After-hooks ignore it. */
  const post = async (command: string, json: string, actor: SandboxActor, signal: AbortSignal): Promise<number | undefined> => {
    if (target.url === undefined) {
      return undefined
    }
    const address = addCallbackQuery(target.url, {
      sdkAppId: settings.sdkAppId,
      command,
      requestTime: Math.floor(now() / 1000),
      token: target.tokenEnabled ? target.token : undefined,
      origin: withoutOrigin.has(command) ? undefined : actor,
    })
    try {
      const answer = await request(address, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: json,
        dispatcher: agent,
        signal: AbortSignal.any([signal, AbortSignal.timeout(settings.callbackTimeoutMs)]),
      })
      await answer.body.dump()
      return answer.statusCode
    } catch {
      return undefined
    }
  }

  const cancel = () => {
    stop.abort()
    stop = new AbortController()
    for (const callback of [...held.values()].flat()) {
      callback.delivery.status = 'cancelled'
    }
    held.clear()
    lanes.clear()
  }

  return {
    /** Returns at once. */
    send(body: CallbackBody, roomId: string, actor: SandboxActor): void {
      const { CallbackCommand: command, EventTime: eventTime } = body
      if (target.url === undefined || !target.commands.includes(command)) {
        return
      }
      const fault = faults.forCallback(roomId)
      const delivery: CallbackDelivery = { command, roomId, eventTime, status: fault.drop ? 'dropped' : 'pending', attempts: 0 }
      log.push(delivery)
      if (log.length > LOG_LENGTH) {
        log.shift()
      }
      if (fault.drop) {
        return
      }
      const callback: Callback = { delivery, json: JSON.stringify(body), actor, notBefore: now() + faults.settings().callbacks.delayMs }
      const callbacks = fault.duplicate ? [callback, { ...callback }] : [callback]
      if (fault.shuffle) {
        track(hold(callbacks, roomId))
      } else {
        callbacks.forEach(enqueue)
      }
    },
    /** The latest deliveries, oldest first. */
    deliveries: (): readonly CallbackDelivery[] => log,
    /** Resolves when nothing is on its way any more. */
    async idle(): Promise<void> {
      while (inFlight.size > 0) {
        await Promise.all(inFlight)
      }
    },
    cancel,
    async close(): Promise<void> {
      cancel()
      await agent.destroy()
    },
  }
}
export type CallbackSender = ReturnType<typeof createCallbackSender>
