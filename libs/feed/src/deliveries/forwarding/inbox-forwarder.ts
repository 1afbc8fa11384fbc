import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import type { Logger } from 'pino'
import { backoffDelay, KeyedMutex, PeriodicTask } from '#async'
import type { ProxySettings } from '#outbound'
import type { CallbackRequest } from '#room'
import { pauseFor } from '#store'
import { createBestEffortForwarder, type ForwardResult } from './best-effort-forwarder.js'
import { createCallbackSender, type CallbackSender, type SignatureRenewer } from './callback-sender.js'
import { toForwardedCallback, type ForwardedCallback, type StoredCallback } from './callback-source.js'
import { createDeliveryClient, isSuccessResponse, type DeliveryClient, type HttpPostResult } from '../engine/delivery-client.js'
import type { DeliveryItem } from '../engine/delivery-source.js'
import { getForwardingTargetName, listTargetNames, type Predecessor } from './forward-target.js'

interface InboxEntry {
  readonly id: number
  readonly callback: { readonly body: string; readonly receivedAt?: string | undefined; readonly request?: CallbackRequest | undefined }
  readonly forwarding?: { readonly lane: string; readonly key: string } | undefined
}

/** The part of the inbox that forwarding uses. */
interface ForwardingInbox {
  readonly hasBacklog: boolean
  onAdd(listener: () => void): void
  findUnforwarded(target: string, afterId: number, lane?: string): InboxEntry | undefined
  markForwarded(id: number, target: string): void
  isForwarded(key: string, target: string): boolean
}

interface InboxForwarderOptions {
  readonly url: string
  readonly proxy?: ProxySettings | undefined
  readonly inbox: ForwardingInbox
  readonly renewSignature?: SignatureRenewer
  readonly logger: Logger
  readonly onAttempt?: (target: string, result: ForwardResult) => void
}

const pollIntervalMs = 100
const maxActiveLanes = 100
const retryBackoff = { initialMs: 1_000, maxMs: 60_000 }

/**
 * Forwards callbacks to one target without the store: those in the inbox, in order per lane and with retries, and those that are never
 * recorded. Once a callback is drained, `createCallbackForwarder` takes over, and `sendOnce` keeps the two from both delivering it.
 */
export class InboxForwarder {
  readonly name: string
  /** Only the store knows them, so the list is empty until the target has been registered. */
  predecessors: readonly Predecessor[] = []
  private readonly client: DeliveryClient
  /** Unrecorded callbacks have their own connections, so that their retries cannot delay a recorded one. */
  private readonly unrecordedClient: DeliveryClient
  private readonly post: CallbackSender
  private readonly bestEffort: ReturnType<typeof createBestEffortForwarder>
  private readonly shutdown = new AbortController()
  private readonly pollTask: PeriodicTask
  private readonly keyMutex = new KeyedMutex()
  /** An event lacks `forwardedTo` if its append began before the target accepted it, so the keys are also kept here. */
  private readonly sentFromInbox = new LRUCache<string, true>({ maxSize: 100_000, sizeCalculation: () => 1 })
  /**
   * The cursors of recent deliveries from the store, by key. A slow append can be delivered before its copy in the inbox, and an outage
   * can keep the progress of deliveries from being saved.
   */
  private readonly sentFromStore = new LRUCache<string, string>({ max: 2_000 })
  private readonly activeLanes = new Map<string, Promise<void>>()
  /** The lanes whose next callback is in the store. Their callbacks in the inbox must not overtake it. */
  private readonly drainedLanes = new Set<string>()
  private readonly failingStoreLanes = new LRUCache<string, true>({ max: 1_000 })
  /** The last accepted entry of each lane, which saves searching the lane from its start. */
  private readonly laneCursors = new LRUCache<string, number>({ max: 1_000 })
  private lastSeenId = 0
  private lostCount = 0

  constructor(private readonly options: InboxForwarderOptions) {
    this.name = getForwardingTargetName(options.url)
    this.client = createDeliveryClient(undefined, { proxy: options.proxy })
    this.post = createCallbackSender(this.client, options.url, options.renewSignature)
    this.unrecordedClient = createDeliveryClient(undefined, { proxy: options.proxy })
    this.bestEffort = createBestEffortForwarder(
      createCallbackSender(this.unrecordedClient, options.url, options.renewSignature),
      (result) => {
        this.lostCount += Number(result === 'lost')
        options.onAttempt?.(this.name, result)
      },
      this.shutdown.signal,
    )
    this.pollTask = new PeriodicTask({
      intervalMs: pollIntervalMs,
      isIdle: () => !options.inbox.hasBacklog && this.drainedLanes.size === 0,
      run: (signal) => this.startLanes(signal),
      onError: this.logError,
    })
    options.inbox.onAdd(() => this.pollTask.wake())
  }

  start(): void {
    this.pollTask.start()
  }

  async stop(): Promise<void> {
    const lostBefore = this.lostCount
    this.shutdown.abort()
    await Promise.all([
      this.client.closeAfter(Promise.all([this.pollTask.stop(), ...this.activeLanes.values()])),
      this.unrecordedClient.closeAfter(this.bestEffort.drain()),
    ])
    // Nothing scrapes the metric after this.
    const count = this.lostCount - lostBefore
    if (count > 0) {
      this.options.logger.warn(
        { target: this.name, count },
        `Dropped ${count} unrecorded callbacks that ${this.name} had not accepted. To keep a type across restarts, list it in LIVE_CALLBACK_KEEP`,
      )
    }
  }

  /** Forwards a callback that the ledger does not store. Does not wait for the result. */
  forwardUnrecorded(callback: ForwardedCallback): void {
    this.bestEffort.send(callback)
  }

  /** Call this for each entry that has left the inbox. */
  handOver({ callback: { request, body, receivedAt }, forwarding }: InboxEntry, isStored: boolean): void {
    if (!request || !forwarding || this.sentFromStore.has(forwarding.key)) {
      return
    }
    const isAccepted = listTargetNames(this, receivedAt).some((name) => request.forwardedTo?.includes(name))
    if (isAccepted || this.sentFromInbox.has(forwarding.key)) {
      this.sentFromInbox.set(forwarding.key, true)
    } else if (isStored) {
      this.drainedLanes.add(forwarding.lane)
      this.pollTask.wake()
    } else {
      this.forwardUnrecorded(toForwardedCallback(request, body))
    }
  }

  /** Delivers a callback from the store with `send`, unless the target has already accepted it. */
  sendOnce({ lane, cursor, payload: { key } }: DeliveryItem<StoredCallback>, send: () => Promise<HttpPostResult>): Promise<HttpPostResult> {
    return this.keyMutex.runExclusive(key, async () => {
      const isAccepted =
        this.sentFromStore.get(key) === cursor || this.sentFromInbox.has(key) || this.options.inbox.isForwarded(key, this.name)
      const result = isAccepted ? alreadyAccepted : await send()
      if (isSuccessResponse(result)) {
        this.sentFromStore.set(key, cursor)
        this.failingStoreLanes.delete(lane)
      } else {
        this.failingStoreLanes.set(lane, true)
      }
      return result
    })
  }

  private async startLanes(signal: AbortSignal): Promise<void> {
    const { inbox } = this.options
    if (!inbox.hasBacklog) {
      this.drainedLanes.clear()
    }
    while (!signal.aborted && this.activeLanes.size < maxActiveLanes) {
      const entry = inbox.findUnforwarded(this.name, this.lastSeenId)
      if (!entry?.forwarding) {
        return
      }
      this.lastSeenId = entry.id
      const { lane } = entry.forwarding
      if (!this.activeLanes.has(lane)) {
        const forwarding = this.forwardLane(lane).catch(this.logError)
        this.activeLanes.set(
          lane,
          forwarding.finally(() => this.activeLanes.delete(lane)),
        )
      }
      await yieldToEventLoop()
    }
  }

  private async forwardLane(lane: string): Promise<void> {
    const { inbox } = this.options
    const { signal } = this.shutdown
    let failures = 0
    while (!signal.aborted && !this.drainedLanes.has(lane) && !this.failingStoreLanes.has(lane)) {
      const entry = inbox.findUnforwarded(this.name, this.laneCursors.get(lane) ?? 0, lane)
      if (!entry) {
        return
      }
      const result = await this.forwardEntry(entry)
      if (isSuccessResponse(result)) {
        inbox.markForwarded(entry.id, this.name)
        this.laneCursors.set(lane, entry.id)
        failures = 0
      } else {
        failures += 1
        await pauseFor(Math.max(backoffDelay(failures, retryBackoff), result.retryAfter ?? 0), signal)
      }
    }
  }

  private forwardEntry({ callback, forwarding }: InboxEntry): Promise<HttpPostResult> {
    const { key } = forwarding!
    return this.keyMutex.runExclusive(key, async () => {
      const isAccepted = listTargetNames(this, callback.receivedAt).some((name) => this.options.inbox.isForwarded(key, name))
      if (isAccepted || this.sentFromInbox.has(key) || this.sentFromStore.has(key)) {
        return alreadyAccepted
      }
      const result = await this.post(toForwardedCallback(callback.request!, callback.body))
      if (isSuccessResponse(result)) {
        this.sentFromInbox.set(key, true)
      }
      this.options.onAttempt?.(this.name, isSuccessResponse(result) ? 'taken' : 'failed')
      return result
    })
  }

  private readonly logError = (err: unknown): void =>
    this.options.logger.error({ err, target: this.name }, 'Could not forward callbacks from the inbox')
}

const alreadyAccepted: HttpPostResult = { status: 200 }
