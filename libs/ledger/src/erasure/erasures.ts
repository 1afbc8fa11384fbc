import { randomUUID } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import type { Logger } from 'pino'
import { Backoff, KeyedMutex, PeriodicTask, type BackoffPolicy } from '#async'
import type { Projector } from '#index/derived'
import { getRoomIdOfStream, type Requester } from '#room'
import {
  markErrorAsSensitive,
  createDeduplicatingAppender,
  StoreUnavailableError,
  withoutForeignEvents,
  type EventStore,
  type RecordedEvent,
} from '#store'
import { deriveId, createApiClientEventMetadata, type EnvelopeContext } from '../envelope.js'
import { erasuresStream } from '../streams.js'
import { getDefaultMentionPolicy, type Mention, type MentionPolicy } from './eraser.js'
import { ErasureJournal, type ErasureRequest, type PendingErasure } from './erasure-journal.js'
import { planErasure, type ErasureBlocker, type ErasureCounts, type ErasureSubject, type MentionCounts } from './erasure-plan.js'
import { scanForAccount, type AccountScan } from './find-account.js'
import { createErasureRecorder, getErasureId } from './erasure-recorder.js'
import { readWholeStream } from './own-events.js'
import { replaceAccountInStreams, type ErasureChanges } from './rewrite-account.js'
import { withRewriteLock } from './rewrite-mutex.js'
import { containsAccount } from './rules/replace-word.js'

export type { ErasureCounts, ErasureRequest }

export const defaultErasureRetryPolicy: BackoffPolicy = { initialMs: 1_000, maxMs: 60_000 }
/** How long to remember an erasure request whose client has not received a successful response, in milliseconds. */
const unconfirmedTtlMs = 3_600_000

export interface AccountErasureServiceDeps {
  readonly store: EventStore
  readonly stamp: EnvelopeContext
  /** The account that this service uses to call the vendor. It cannot be erased. */
  readonly adminAccount?: string
  /** The read-model databases. The account must be removed from them as well as from the log. */
  readonly derivedFiles: readonly Pick<Projector, 'rewrite' | 'rebuild' | 'compact'>[]
  /** Loads the function that converts an event to its cursor in the event feed. */
  readonly loadCursorEncoder: () => Promise<(event: RecordedEvent) => string>
  /** Called whenever stored events may have been rewritten. It must clear every cache that holds events. */
  readonly onRewritten: () => void
  /**
   * Runs the task with event deliveries paused, because a delivery could write cached room IDs back into the log. Default: nothing is
   * paused.
   */
  readonly withDeliveriesPaused?: (task: () => Promise<void>) => Promise<void>
  /** Flushes the events that are queued in memory. Storing them after the erasure could reintroduce the account. */
  readonly flushQueuedEvents?: () => Promise<void>
  /** Removes the account from places outside the ledger. Called before the erasure is complete, possibly more than once. */
  readonly onErased?: (account: string, mentions: MentionPolicy) => Promise<void>
  /** Stops the background retries. */
  readonly shutdownSignal?: AbortSignal
  readonly retryPolicy?: BackoffPolicy
  /** Milliseconds between checks for erasures that another instance has abandoned. Default: 30,000. */
  readonly takeoverCheckMs?: number
  readonly logger: Logger
}

/** An erasure as returned by the API. It does not contain the account. Its counts are 0 until all events are rewritten. */
export interface RecordedErasure extends ErasureCounts {
  readonly erasureId: string
  readonly status: 'running' | 'done'
  /** The number of mentions of the account ID in text fields. Omitted if they were not counted for this erasure. */
  readonly mentions?: MentionCounts
  /** Null if the person who requested the erasure has since been erased. */
  readonly reason: string | null
  readonly requestedBy: Requester
  readonly requestedAt: string
}

/** The result of a dry run. */
export interface ErasurePreview extends ErasureCounts {
  readonly mentions: MentionCounts & {
    /** The first 100 mentions. */
    readonly items: readonly Mention[]
  }
  /** The reasons why the erasure would be rejected with status 409. Omitted if there are none. */
  readonly blockers?: readonly ErasureBlocker[]
}

type ErasureResult =
  | RecordedErasure
  | { readonly refused: 'reason-names-account' | 'admin-account' }
  | { readonly refused: 'account-in-use'; readonly roomIds: readonly string[] }

/**
 * Removes accounts from all stored data without invalidating any Merkle proof (docs/adr/021-…).
 *
 * An erasure is written to the journal, applied to the events and read models, and removed from the journal. Compaction then removes the
 * old data from the disk. Every step is idempotent. After a failure, the remaining steps are retried in the background.
 */
export const createAccountErasureService = (deps: AccountErasureServiceDeps) => {
  const { store, stamp, derivedFiles, loadCursorEncoder, onRewritten, onErased, shutdownSignal, logger } = deps
  const { withDeliveriesPaused = (task) => task(), retryPolicy = defaultErasureRetryPolicy, takeoverCheckMs = 30_000 } = deps
  const journal = new ErasureJournal(store, stamp.now)
  const recorder = createErasureRecorder(store, stamp, loadCursorEncoder)
  const append = createDeduplicatingAppender(store)
  const compactionMutex = new KeyedMutex()
  const backoff = new Backoff(retryPolicy)
  /** The changes made so far by each unfinished erasure that this process began, by erasure ID. */
  const changesInProgress = new Map<string, ErasureChanges>()
  /**
   * Erasure requests that have not had a successful response yet, keyed by account. If the client repeats a request, this cache identifies
   * the erasure even after the account has been removed from the journal. Background retries also use it to start erasures that could not
   * be written to the journal.
   */
  const unconfirmed = new LRUCache<string, ErasureRequest & { readonly erasureId: string }>({
    max: 1_000,
    ttl: unconfirmedTtlMs,
    ttlAutopurge: true,
  })
  let isAnyRecorded = false
  let endPause: (() => Promise<void>) | undefined
  let retryTimer: NodeJS.Timeout | undefined

  const read = (stream: string): Promise<RecordedEvent[]> => Array.fromAsync(withoutForeignEvents(store).readStream(stream))
  const metadataOf = (by: string) => ({ ...createApiClientEventMetadata(by, stamp.now), sdkAppId: stamp.sdkAppId })

  /**
   * Pauses event deliveries. They stay paused after a failed erasure attempt, because the saved delivery progress may still contain old
   * room IDs.
   */
  const pauseDeliveries = async (): Promise<void> => {
    if (endPause) {
      return
    }
    const paused = Promise.withResolvers<void>()
    const released = Promise.withResolvers<void>()
    const resumed = withDeliveriesPaused(() => {
      paused.resolve()
      return released.promise
    })
    await Promise.race([paused.promise, resumed])
    endPause = () => {
      released.resolve()
      return resumed
    }
  }
  const resumeDeliveries = async (): Promise<void> => {
    const resumed = endPause?.()
    endPause = undefined
    await resumed
  }

  /** Returns the public fields of an erasure. The requester is redacted too, because the requester may be the erased person. */
  const describe = (pending: PendingErasure, counts: ErasureCounts) => {
    const { erasureId, account, alias, reason, by, requestedAt, mentionCounts } = pending
    const requestedBy = { ...by, ...(by.onBehalfOf === account && { onBehalfOf: alias }) }
    return { erasureId, reason, ...counts, ...(mentionCounts && { mentions: { ...mentionCounts } }), requestedBy, requestedAt }
  }

  const listRecorded = async (): Promise<readonly RecordedErasure[]> => {
    const events = await read(erasuresStream)
    isAnyRecorded ||= events.length > 0
    const done = new Set(events.filter(({ type }) => type === 'ErasureCompleted').map(({ data }) => data['erasureId']))
    return events
      .filter(({ type }) => type === 'ErasureRequested')
      .map(({ data, metadata }) => {
        const { erasureId, reason, requestedBy, rooms, events, mentions } = data as unknown as RecordedErasure
        const status = done.has(erasureId) ? 'done' : 'running'
        const requestedAt = String(data['requestedAt'] ?? metadata['recordedAt'])
        return { erasureId, status, rooms, events, ...(mentions && { mentions }), reason, requestedBy, requestedAt }
      })
  }
  const list = async (): Promise<readonly RecordedErasure[]> => {
    // Read the journal first. An erasure's final record is written before its journal entry is removed, so reading in this order cannot
    // miss an erasure.
    const allPending = await journal.listPending()
    const recorded = await listRecorded()
    isAnyRecorded ||= allPending.length > 0
    const unrecorded = allPending
      .filter((pending) => !recorded.some(({ erasureId }) => erasureId === pending.erasureId))
      .map((pending) => ({ ...describe(pending, { rooms: 0, events: 0 }), status: 'running' }) as unknown as RecordedErasure)
    return [...recorded, ...unrecorded]
  }
  const find = async (erasureId: string): Promise<RecordedErasure | undefined> =>
    (await list()).find((erasure) => erasure.erasureId === erasureId)

  /** Appends `SubjectErased` events for the given streams, and then stores a summary of the whole erasure. */
  const recordErasure = async (pending: PendingErasure, streams: Iterable<string>): Promise<void> => {
    const { erasureId, by } = pending
    const roomIds = new Set<string>()
    let events = 0
    for (const stream of streams) {
      const erasedEvents = (await readWholeStream(store, stream)).filter((event) => getErasureId(event) === erasureId)
      await recorder.appendMissing(stream, erasedEvents, erasureId, by.id)
      const roomId = getRoomIdOfStream(stream)
      if (roomId !== undefined && erasedEvents.length > 0) {
        roomIds.add(roomId)
      }
      events += erasedEvents.length
    }
    const data = describe(pending, { rooms: roomIds.size, events })
    await append(erasuresStream, [{ id: deriveId('erasure', erasureId), type: 'ErasureRequested', data, metadata: metadataOf(by.id) }])
  }

  /** Removes the account from the events and read models, so that no API response contains it. Deliveries must be paused. */
  const apply = async (pending: PendingErasure, earlierScan: AccountScan, cutoff: bigint): Promise<void> => {
    const { erasureId, account } = pending
    const knownChanges = changesInProgress.get(erasureId)
    const changes = knownChanges ?? { streams: new Set<string>(), ids: new Map<string, string>() }
    const { streams } = await scanForAccount(store, pending, earlierScan)
    isAnyRecorded = true
    // Clear the caches before writing the `SubjectErased` events, because clients reread the erased events as soon as they receive one.
    const currentNames = await replaceAccountInStreams(store, pending, { streams, cutoff, changes }).finally(onRewritten)
    await recordErasure(pending, currentNames)
    // If this erasure was started by another process, its earlier changes are unknown, so the read models must be rebuilt.
    const summary = { streams: [...changes.streams], ids: [...changes.ids] }
    await Promise.all(derivedFiles.map((file) => (knownChanges ? file.rewrite(summary) : file.rebuild()))).finally(onRewritten)
    await onErased?.(account, pending.mentions ?? getDefaultMentionPolicy(account))
    await journal.end(erasureId)
  }

  const continueErasure = async (pending: PendingErasure): Promise<void> => {
    unconfirmed.set(pending.account, pending)
    await pauseDeliveries()
    const scan = await scanForAccount(store, pending)
    await apply(pending, scan, await journal.markResumed(pending.erasureId))
  }
  const continuePending = async (): Promise<void> => {
    await store.syncRewrites?.()
    for (const pending of await journal.listPending()) {
      await continueErasure(pending)
    }
    changesInProgress.clear()
    await resumeDeliveries()
  }

  const beginErasure = async (request: ErasureRequest, erasureId: string): Promise<ErasureResult> => {
    const { account } = request
    await deps.flushQueuedEvents?.()
    const scan = await scanForAccount(store, { account, erasureId })
    const { blockers, mentions: mentionCounts } = await planErasure(store, request, scan.streams)
    if (blockers.length > 0) {
      return { refused: 'account-in-use', roomIds: [...new Set(blockers.flatMap(({ roomId }) => roomId ?? []))] }
    }
    // The scan takes a while, so more events may have been queued.
    await deps.flushQueuedEvents?.()
    await pauseDeliveries()
    unconfirmed.set(account, { ...request, erasureId })
    changesInProgress.set(erasureId, { streams: new Set(), ids: new Map() })
    const pending = await journal.begin(erasureId, { ...request, mentionCounts })
    await (pending.erasureId === erasureId ? apply(pending, scan, pending.position) : continueErasure(pending))
    changesInProgress.clear()
    await resumeDeliveries()
    return (await find(pending.erasureId))!
  }

  /**
   * Finds the earlier erasure for a repeated request. Returns undefined if the account has appeared in new events since then, because that
   * requires a new erasure.
   */
  const findRepeated = async (request: ErasureRequest): Promise<RecordedErasure | undefined> => {
    const earlier = unconfirmed.get(request.account)
    const erasure = earlier && (await find(earlier.erasureId))
    return erasure && (await planErasure(store, request)).events === 0 ? erasure : undefined
  }

  /** Starts the erasures that could not be written to the journal earlier. */
  const beginUnconfirmed = async (): Promise<void> => {
    for (const request of Array.from(unconfirmed.values())) {
      if (await find(request.erasureId)) {
        continue
      }
      if ('refused' in (await beginErasure(request, request.erasureId))) {
        unconfirmed.delete(request.account)
        logger.error(
          { erasureId: request.erasureId },
          `Erasure ${request.erasureId} did not begin, because the account is now in use (for example, it owns an active room). Transfer or destroy its rooms, then repeat the request.`,
        )
      }
    }
  }

  /** Removes the old events from the disk. Then marks the erasures that are no longer in the journal as done. */
  const compact = (): Promise<void> =>
    compactionMutex.runExclusive('compact', async () => {
      const running = (await listRecorded()).filter(({ status }) => status === 'running')
      const pendingIds = new Set((await journal.listPending()).map(({ erasureId }) => erasureId))
      const applied = running.filter(({ erasureId }) => !pendingIds.has(erasureId))
      if (applied.length === 0) {
        return
      }
      await Promise.all([store.compact?.(), ...derivedFiles.map((file) => file.compact())])
      for (const { erasureId } of applied) {
        const id = deriveId('erasure done', erasureId)
        await append(erasuresStream, [{ id, type: 'ErasureCompleted', data: { erasureId }, metadata: metadataOf('room-ledger') }])
      }
    })

  const retry = async (): Promise<void> => {
    await withRewriteLock(store, async () => {
      await continuePending()
      await beginUnconfirmed()
    })
    await compact()
    backoff.reset()
  }
  const scheduleRetry = (failure: unknown): void => {
    if (shutdownSignal?.aborted || retryTimer) {
      return
    }
    const delayMs = backoff.next()
    logger.error({ err: markErrorAsSensitive(failure) }, `Could not complete an erasure. Retrying in ${delayMs / 1000} s`)
    retryTimer = setTimeout(() => {
      retryTimer = undefined
      if (!shutdownSignal?.aborted) {
        retry().catch(scheduleRetry)
      }
    }, delayMs).unref()
  }

  let runningAtLastCheck: readonly string[] = []
  /** Takes over an erasure that is still running after two consecutive polls, because the instance that started it may have stopped. */
  const takeoverCheck = new PeriodicTask({
    intervalMs: takeoverCheckMs,
    run: async () => {
      const runningIds = (await list()).filter(({ status }) => status === 'running').map(({ erasureId }) => erasureId)
      const isStalled = runningIds.some((erasureId) => runningAtLastCheck.includes(erasureId))
      runningAtLastCheck = runningIds
      if (isStalled) {
        await retry().catch(scheduleRetry)
      }
    },
    onError: (error) => {
      // Ignore store outages. The health checks already report them, and the next poll tries again.
      if (!(error instanceof StoreUnavailableError)) {
        logger.error({ err: markErrorAsSensitive(error) }, 'Could not check for abandoned erasures')
      }
    },
  })

  return {
    /** Returns true if any account has ever been erased. If so, an erasure may be the reason why an account or room cannot be found. */
    isAnyRecorded: (): boolean => isAnyRecorded,
    /**
     * Lists all erasures, oldest first.
     * @throws StoreUnavailableError
     */
    list,
    /** Describes what an erasure would do, without changing anything. @throws StoreUnavailableError */
    preview: async (subject: ErasureSubject): Promise<ErasurePreview> => {
      const plan = await planErasure(store, subject)
      const blockers = subject.account === deps.adminAccount ? [{ cause: 'admin-account', roomId: null } as const] : plan.blockers
      const mentions = { ...plan.mentions, items: plan.mentionItems }
      return { rooms: plan.rooms, events: plan.events, mentions, ...(blockers.length > 0 && { blockers }) }
    },
    /**
     * Erases an account. Resolves when the account ID no longer appears in API responses. Compaction removes the old data from the disk
     * later. Repeating a failed request continues the same erasure.
     * @throws StoreUnavailableError if the store failed. If the erasure had already started, it continues in the background.
     */
    erase: async (request: ErasureRequest): Promise<ErasureResult> => {
      if (containsAccount(request.reason, request.account)) {
        return { refused: 'reason-names-account' }
      }
      if (request.account === deps.adminAccount) {
        return { refused: 'admin-account' }
      }
      try {
        const result = await withRewriteLock(store, async () => {
          await continuePending()
          const erasure = (await findRepeated(request)) ?? (await beginErasure(request, randomUUID()))
          unconfirmed.delete(request.account)
          return erasure
        })
        compact().catch(scheduleRetry)
        return result
      } catch (error) {
        scheduleRetry(error)
        throw markErrorAsSensitive(error)
      }
    },
    /** Finishes the erasures that a crash has interrupted. Call this once, before serving requests. @throws StoreUnavailableError */
    resume: async (): Promise<void> => {
      await withRewriteLock(store, continuePending)
      await list()
      compact().catch(scheduleRetry)
      if (store.syncRewrites) {
        takeoverCheck.start()
        shutdownSignal?.addEventListener('abort', () => void takeoverCheck.stop())
      }
    },
    /** Resolves when any running compaction has finished. */
    waitForCompaction: (): Promise<void> => compactionMutex.runExclusive('compact', async () => undefined),
  }
}
export type AccountErasureService = ReturnType<typeof createAccountErasureService>
