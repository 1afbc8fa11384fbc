import { EventEmitter, once } from 'node:events'
import type { Logger } from 'pino'
import { PeriodicTask, withTimeout } from '#async'
import type { CallbackReader, ParsedCallback } from '#live-engine'
import { getForwardingKey } from '#room'
import { markErrorAsSensitive, StoreUnavailableError } from '#store'
import { getEvidence } from '../callbacks/callback-write.js'
import { getCallbackLane, parseCallback, toCallbackWrite, type IncomingCallback } from '../callbacks/parse-callback.js'
import type { CallbackReceipt } from '../admission/receipt.js'
import type { CallbackReceiver } from '../callbacks/receive-callbacks.js'
import { drainInbox, type DrainedCallback } from './drain-inbox.js'
import type { NewInboxEntry, ParsingSettings } from './inbox-file.js'
import type { Inbox } from './inbox.js'

export type IntakeReceipt = CallbackReceipt | { readonly kind: 'inbox'; readonly isBodyOmitted: boolean }

export interface CallbackIntakeDeps {
  readonly inbox: Inbox
  readonly read: CallbackReader
  /** The settings of `read`. */
  readonly settings: ParsingSettings
  readonly now: () => string
  readonly sdkAppId: number
  readonly logger: Logger
  readonly onDrained?: (callbacks: readonly DrainedCallback[]) => void
}

/** A callback that is not on disk yet. */
interface PendingCallback {
  readonly incoming: IncomingCallback
  readonly parsed: ParsedCallback
  readonly receivedAt: string
  readonly arrivalTick: number
  /** On the clock of `performance.now()`. */
  readonly arrivalTime: number
  readonly resolve: (receipt: IntakeReceipt | Promise<IntakeReceipt>) => void
  append?: Promise<CallbackReceipt>
}

const tickMs = 50
/**
 * The timeout also requires a number of timer ticks, so that a pause of this process is not mistaken for a slow store. A single timer would
 * fire right after the pause, before the store had a chance to respond.
 */
const storeTimeout = { ms: 1_000, ticks: 7 }
/**
 * Replaces `storeTimeout` during an erasure, retention, or an index rebuild, when an append to one room can take seconds. It applies to
 * every room, because other callbacks may be queued behind the slow one.
 */
const maintenanceTimeout = { ms: 200, ticks: 3 }
/** How much longer to wait for the store if the inbox cannot help. The vendor waits 2 s in total. */
const lastResortTimeoutMs = 700
/** Appends continue after their timeout. This limit bounds their memory while the store hangs and the inbox is full. */
const maxAppendsInFlight = 2_000
const drainRetryMs = 200
const warningIntervalMs = 60_000

/**
 * Puts each callback on disk: into the store if it responds in time, and otherwise into the inbox, which drains in the background. While
 * there is a backlog, new callbacks queue behind it, so that they keep their order.
 */
export class CallbackIntake {
  /** Undefined until the store is open. */
  private receiver: CallbackReceiver | undefined
  /** In arrival order. */
  private readonly pending = new Set<PendingCallback>()
  /** Runs only while callbacks are pending. */
  private ticker: NodeJS.Timeout | undefined
  private readonly drainTask: PeriodicTask
  /** Emits `progress` after each drained page, and with the error after a failed drain. */
  private readonly drainEvents = new EventEmitter().setMaxListeners(0)
  private tick = 0
  private appendsInFlight = 0
  private drainedId = 0
  private warnedAt = -Infinity
  /** While the last page drains, new callbacks wait in memory. Otherwise, steady traffic would never let the inbox become empty. */
  private isDrainEnding = false

  constructor(private readonly deps: CallbackIntakeDeps) {
    this.drainTask = new PeriodicTask({
      intervalMs: drainRetryMs,
      runOnStart: true,
      isIdle: () => !deps.inbox.hasBacklog,
      run: (signal) => this.drain(signal),
      onError: (error) => {
        this.divertPending(error)
        this.drainEvents.emit('progress', error)
      },
    })
    deps.inbox.onAdd(() => this.drainTask.wake())
  }

  /** Starts to record callbacks in the store, beginning with the backlog. */
  start(receiver: CallbackReceiver): void {
    this.receiver = receiver
    this.drainTask.start()
  }

  /** Moves the pending callbacks to the inbox, and resolves when the page that is being drained has finished. */
  stop(): Promise<void> {
    this.receiver = undefined
    this.stopTicker()
    this.divertPending()
    this.drainEvents.emit('progress', new Error('The service is stopping'))
    return this.drainTask.stop()
  }

  /**
   * Resolves once the callback is on disk, or needs no record.
   * @throws StoreUnavailableError if neither the store nor the inbox took the callback
   */
  accept(incoming: IncomingCallback): Promise<IntakeReceipt> {
    const { inbox, read, now } = this.deps
    const receivedAt = incoming.receivedAt ?? now()
    const parsed = parseCallback(read, incoming, receivedAt)
    if (parsed.kind === 'refused' || (parsed.kind === 'ignored' && !parsed.onAir)) {
      return Promise.resolve(parsed)
    }
    if (this.receiver && !inbox.isEnabled) {
      return this.append(this.receiver, parsed)
    }
    return new Promise((resolve) => {
      const callback = { incoming, parsed, receivedAt, arrivalTick: this.tick, arrivalTime: performance.now(), resolve }
      this.pending.add(callback)
      this.ticker ??= setInterval(() => this.checkTimeout(), tickMs).unref()
      if (this.receiver && !inbox.hasBacklog) {
        this.tryStore(this.receiver, callback)
      } else if (!this.isDrainEnding) {
        this.divertPending()
      }
    })
  }

  /**
   * Waits until the callbacks that are in the inbox now have been recorded. Does nothing before `start`.
   * @throws StoreUnavailableError
   */
  async flush(): Promise<void> {
    const { inbox } = this.deps
    const { lastId } = inbox
    // The first failure may belong to an attempt that began before the store came back.
    let hasFailed = false
    while (this.receiver && inbox.hasBacklog && this.drainedId < lastId) {
      const [cause] = (await once(this.drainEvents, 'progress')) as [Error?]
      if (cause && (hasFailed || !this.receiver)) {
        throw new StoreUnavailableError('The callbacks in the inbox cannot be recorded yet', { cause })
      }
      hasFailed = cause !== undefined
    }
  }

  private async append(receiver: CallbackReceiver, parsed: ParsedCallback): Promise<CallbackReceipt> {
    this.appendsInFlight += 1
    try {
      return (await receiver.record([parsed]))[0]!
    } finally {
      this.appendsInFlight -= 1
    }
  }

  private tryStore(receiver: CallbackReceiver, callback: PendingCallback): void {
    callback.append ??= this.append(receiver, callback.parsed)
    callback.append.then(
      (receipt) => this.pending.delete(callback) && callback.resolve(receipt),
      (error: unknown) => this.pending.has(callback) && this.divertPending(error),
    )
  }

  private checkTimeout(): void {
    this.tick += 1
    const [oldest] = this.pending
    if (!oldest) {
      return this.stopTicker()
    }
    const timeout = this.receiver?.isInMaintenance() ? maintenanceTimeout : storeTimeout
    if (this.tick - oldest.arrivalTick >= timeout.ticks && performance.now() - oldest.arrivalTime >= timeout.ms) {
      this.divertPending(new StoreUnavailableError(`The store has not taken a callback within ${timeout.ms} ms`))
    }
  }

  private stopTicker(): void {
    clearInterval(this.ticker)
    this.ticker = undefined
  }

  /** Moves all pending callbacks to the inbox at once, so that a later callback cannot overtake them. */
  private divertPending(cause?: unknown): void {
    this.isDrainEnding = false
    for (const callback of this.pending) {
      callback.resolve(this.divert(callback))
    }
    this.pending.clear()
    if (cause !== undefined && performance.now() - this.warnedAt > warningIntervalMs) {
      this.warnedAt = performance.now()
      this.deps.logger.warn(
        { err: markErrorAsSensitive(cause), ...this.deps.inbox.backlog },
        'The store is not taking callbacks, so they wait in the inbox',
      )
    }
  }

  private async divert(callback: PendingCallback): Promise<IntakeReceipt> {
    const entry = toInboxEntry(callback, this.deps)
    try {
      await this.deps.inbox.add(entry)
      return { kind: 'inbox', isBodyOmitted: entry.forwarding === undefined }
    } catch (inboxError) {
      // The store may work, for example while a full inbox drains.
      if (this.receiver && this.appendsInFlight < maxAppendsInFlight) {
        callback.append ??= this.append(this.receiver, callback.parsed)
      }
      const receipt = await withTimeout(lastResortTimeoutMs, () => callback.append, { fallback: undefined }).catch(() => undefined)
      if (!receipt) {
        throw inboxError
      }
      return receipt
    }
  }

  private async drain(signal: AbortSignal): Promise<void> {
    const { receiver, deps } = this
    if (receiver && deps.inbox.backlog.waiting > 0) {
      await drainInbox({
        ...deps,
        receiver,
        signal,
        onLastPage: () => (this.isDrainEnding = true),
        onDrained: (callbacks) => {
          this.drainedId = callbacks.at(-1)!.id
          deps.onDrained?.(callbacks)
          this.drainEvents.emit('progress')
        },
      })
      this.isDrainEnding = false
      for (const callback of this.pending) {
        this.tryStore(receiver, callback)
      }
      if (!deps.inbox.hasBacklog) {
        deps.logger.info('The inbox is drained')
      }
    }
    this.drainEvents.emit('progress')
  }
}

const toInboxEntry = ({ incoming, parsed, receivedAt }: PendingCallback, { sdkAppId, settings }: CallbackIntakeDeps): NewInboxEntry => {
  const write = toCallbackWrite(parsed)
  // A member callback is stored with its body, and therefore forwarded durably, only if it is kept.
  const evidence = (write && getEvidence(write)) ?? (parsed.kind === 'kept' ? parsed.callback : undefined)
  const request = evidence?.request
  // The body is valid UTF-8, so decoding it loses nothing.
  const body = typeof incoming.body === 'string' ? incoming.body : Buffer.from(incoming.body).toString()
  return {
    sdkAppId,
    settings,
    callback: { ...incoming, body, receivedAt, request, isNew: undefined },
    forwarding: request && { lane: getCallbackLane(parsed), key: getForwardingKey(evidence) },
  }
}
