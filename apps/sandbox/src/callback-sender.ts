import { setTimeout as sleep } from 'node:timers/promises'
import { Agent, request } from 'undici'
import { addCallbackQuery, callbackCommands, memberStateCallbackType, seatsChangedCallbackType } from '#live-engine/wire'
import type { SandboxActor } from './actor.js'
import type { FaultInjector } from './faults.js'
import type { SandboxSettings } from './settings.js'

export const supportedCallbackCommands: readonly string[] = [
  ...Object.values(callbackCommands),
  memberStateCallbackType,
  seatsChangedCallbackType,
]

/**
 * An application's callback URL and enabled callback types. The sandbox applies changes to these settings immediately. The real vendor
 * takes 2 minutes to apply them.
 */
export interface CallbackTarget {
  url?: string
  commands: readonly string[]
  token?: string
  tokenEnabled: boolean
}

/**
 * The callback types whose URLs have no ClientIP or OptPlatform parameter, as in the vendor's examples (see https://trtc.io/document/72553,
 * https://trtc.io/document/72554).
 */
const commandsWithoutOrigin: ReadonlySet<string> = new Set([callbackCommands.ownerChanged, callbackCommands.adminsChanged])

/** The delivery status of one callback, as listed by `GET /_sandbox/callbacks`. */
export interface CallbackDelivery {
  readonly command: string
  readonly roomId: string
  readonly eventTime: number
  status: 'pending' | 'delivered' | 'failed' | 'dropped' | 'cancelled'
  attempts: number
  httpStatus?: number
}

/** The JSON body of a callback, with the vendor's field names. */
type CallbackBody = Readonly<{ CallbackCommand: string; EventTime: number; [field: string]: unknown }>

interface CallbackResponse {
  readonly status: number
  readonly body: string
}

const MAX_LOGGED_DELIVERIES = 1000
const SHUFFLE_WINDOW_MS = 500
const RETRY_DELAY_MS = 500

interface PendingCallback {
  readonly delivery: CallbackDelivery
  readonly json: string
  readonly actor: SandboxActor
  readonly notBefore: number
  /** Called when this copy of the callback needs no further attempt. */
  readonly finish: () => void
}

/**
 * Sends callbacks the way the vendor does: after the REST response, over keep-alive connections, with a timeout, and without retries.
 * Unless a fault is injected, each room's callbacks are sent one at a time, in order. Different rooms do not block each other.
 */
export function createCallbackSender(settings: SandboxSettings, target: CallbackTarget, faults: FaultInjector, now: () => number) {
  const agent = new Agent({ allowH2: false, connections: 64, pipelining: 1 })
  const roomQueues = new Map<string, Promise<void>>()
  const shuffleBuffers = new Map<string, PendingCallback[]>()
  const log: CallbackDelivery[] = []
  const inFlight = new Set<Promise<void>>()
  /** The callbacks that each action has caused. An actor belongs to one action. */
  const deliveriesByActor = new WeakMap<SandboxActor, Promise<CallbackDelivery>[]>()
  let abortController = new AbortController()

  const enqueue = (callback: PendingCallback) => {
    const { roomId } = callback.delivery
    const { signal } = abortController
    const queueTail = (roomQueues.get(roomId) ?? Promise.resolve()).then(() => deliver(callback, signal).finally(callback.finish))
    roomQueues.set(roomId, queueTail)
    track(queueTail)
    void queueTail.finally(() => roomQueues.get(roomId) === queueTail && roomQueues.delete(roomId))
  }
  const track = (work: Promise<void>) => {
    inFlight.add(work)
    void work.finally(() => inFlight.delete(work))
  }

  const bufferAndShuffle = async (callbacks: PendingCallback[], roomId: string): Promise<void> => {
    const buffered = shuffleBuffers.get(roomId)
    if (buffered) {
      return void buffered.push(...callbacks)
    }
    shuffleBuffers.set(roomId, callbacks)
    const { signal } = abortController
    await sleep(SHUFFLE_WINDOW_MS, undefined, { signal, ref: false }).catch(() => undefined)
    if (signal.aborted) {
      return
    }
    shuffleBuffers.delete(roomId)
    faults.shuffle(callbacks, roomId).forEach(enqueue)
  }

  const deliver = async ({ delivery, json, actor, notBefore }: PendingCallback, signal: AbortSignal): Promise<void> => {
    try {
      await actor.responseSent
      const delayMs = notBefore - performance.now()
      if (delayMs > 0) {
        await sleep(delayMs, undefined, { signal, ref: false })
      }
      for (let retriesLeft = faults.settings().callbacks.retry; !signal.aborted; retriesLeft -= 1) {
        delivery.attempts += 1
        // The vendor ignores the response body of a notification.
        const status = (await post(delivery.command, json, actor, signal))?.status
        if (status !== undefined) {
          delivery.httpStatus = status
        }
        if (status === 200) {
          delivery.status = 'delivered'
          return
        }
        if (retriesLeft <= 0) {
          break
        }
        await sleep(RETRY_DELAY_MS, undefined, { signal, ref: false })
      }
    } catch (error) {
      if (!signal.aborted) {
        throw error
      }
    }
    // If fault injection duplicated the callback, the other copy may already have been delivered.
    if (delivery.status === 'pending') {
      delivery.status = signal.aborted ? 'cancelled' : 'failed'
    }
  }

  /** Posts a callback. Returns undefined if no response arrived in time. */
  const post = async (command: string, json: string, actor: SandboxActor, signal: AbortSignal): Promise<CallbackResponse | undefined> => {
    if (target.url === undefined) {
      return undefined
    }
    const url = addCallbackQuery(target.url, {
      sdkAppId: settings.sdkAppId,
      command,
      requestTime: Math.floor(now() / 1000),
      token: target.tokenEnabled ? target.token : undefined,
      origin: commandsWithoutOrigin.has(command) ? undefined : actor,
    })
    try {
      const response = await request(url, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: json,
        dispatcher: agent,
        signal: AbortSignal.any([signal, AbortSignal.timeout(settings.callbackTimeoutMs)]),
      })
      return { status: response.statusCode, body: await response.body.text() }
    } catch {
      return undefined
    }
  }

  const cancel = () => {
    abortController.abort()
    abortController = new AbortController()
    for (const callback of [...shuffleBuffers.values()].flat()) {
      callback.delivery.status = 'cancelled'
      callback.finish()
    }
    shuffleBuffers.clear()
    roomQueues.clear()
  }

  return {
    /** Queues a callback and returns without waiting for its delivery. */
    send(body: CallbackBody, roomId: string, actor: SandboxActor): void {
      const { CallbackCommand: command, EventTime: eventTime } = body
      if (target.url === undefined || !target.commands.includes(command)) {
        return
      }
      const fault = faults.forCallback(roomId)
      const delivery: CallbackDelivery = { command, roomId, eventTime, status: fault.drop ? 'dropped' : 'pending', attempts: 0 }
      log.push(delivery)
      if (log.length > MAX_LOGGED_DELIVERIES) {
        log.shift()
      }
      const copies = Array.from({ length: fault.drop ? 0 : 1 + Number(fault.duplicate) }, () => Promise.withResolvers<void>())
      const finished = Promise.all(copies.map(({ promise }) => promise)).then(() => delivery)
      deliveriesByActor.set(actor, [...(deliveriesByActor.get(actor) ?? []), finished])
      if (fault.drop) {
        return
      }
      const callback = { delivery, json: JSON.stringify(body), actor, notBefore: performance.now() + faults.settings().callbacks.delayMs }
      const callbacks = copies.map(({ resolve }): PendingCallback => ({ ...callback, finish: resolve }))
      if (fault.shuffle) {
        track(bufferAndShuffle(callbacks, roomId))
      } else {
        callbacks.forEach(enqueue)
      }
    },
    /** Sends a before-hook at once and without faults. Returns undefined if no response arrived in time. */
    ask: (
      body: Readonly<{ CallbackCommand: string; [field: string]: unknown }>,
      actor: SandboxActor,
    ): Promise<CallbackResponse | undefined> => post(body.CallbackCommand, JSON.stringify(body), actor, abortController.signal),
    /** Resolves when the callbacks of one action have been delivered, or will not be. */
    waitFor: (actor: SandboxActor): Promise<readonly CallbackDelivery[]> => Promise.all(deliveriesByActor.get(actor) ?? []),
    /** Returns the most recent deliveries, oldest first. */
    deliveries: (): readonly CallbackDelivery[] => log,
    /** Resolves when no callbacks are queued or in flight. */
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
