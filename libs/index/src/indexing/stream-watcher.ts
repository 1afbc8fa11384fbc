import type { DatabaseSync } from 'node:sqlite'
import type { Logger } from 'pino'
import { isForeignEvent, StreamAccessDeniedError, type RawEventLog, type RecordedEvent } from '#store'
import { RoomIndexingError } from '../common/room-change.js'
import { describeStreamProblem, type StreamProblemKind } from './stream-problems.js'

export interface StreamWatcherDeps {
  readonly store: RawEventLog
  readonly logger?: Logger | undefined
  /**
   * Rebuilds a room's rows from the current contents of its stream.
   * @throws RoomIndexingError if the room cannot be indexed. The existing rows are then left unchanged.
   */
  readonly reindex: (stream: string) => Promise<void>
  readonly remove: (stream: string) => void
}

interface StreamCondition {
  readonly problem: StreamProblemKind | null
  readonly firstRevision: number | null
  readonly position?: string | null
  readonly reason?: string | null
}

/**
 * The problems that are rechecked periodically, because they can change without any new event in the log. For example, old events expire, a
 * user's permissions change, or an upgrade makes an event readable.
 */
const changingProblems = `'access-denied', 'read-only', 'limited', 'unreadable'`
const recheckIntervalMs = 5_000
const maxRechecksPerRound = 50

/**
 * Tracks the room streams that cannot be indexed incrementally, because the server hides some of their events or because indexing failed.
 * These are called watched streams. Each change to a watched stream fully reindexes its room, until the problem is resolved.
 */
export const createStreamWatcher = (db: DatabaseSync, { store, logger, reindex, remove }: StreamWatcherDeps) => {
  // A null `checked_at` means that the stream has changed and must be reindexed.
  const markChanged = db.prepare('INSERT INTO watched_streams (stream) VALUES (?) ON CONFLICT DO UPDATE SET checked_at = NULL')
  const selectDue = db.prepare(`
    SELECT stream, problem, first_revision AS firstRevision, checked_at IS NULL AS hasChanged FROM watched_streams
    WHERE checked_at IS NULL OR (problem IN (${changingProblems}) AND checked_at < ?) ORDER BY checked_at LIMIT ?`)
  const saveCondition = db.prepare(
    'INSERT OR REPLACE INTO watched_streams (stream, problem, first_revision, position, reason, checked_at) VALUES (?, ?, ?, ?, ?, ?)',
  )
  const deleteWatched = db.prepare('DELETE FROM watched_streams WHERE stream = ?')
  const saveForeignEvent = db.prepare('INSERT OR REPLACE INTO foreign_events (stream, revision, position, reason) VALUES (?, ?, ?, ?)')
  const deleteForeignEvents = db.prepare('DELETE FROM foreign_events WHERE stream = ?')
  const watchedStreams = new Set(
    db
      .prepare('SELECT stream FROM watched_streams')
      .all()
      .map(({ stream }) => String(stream)),
  )

  const streamsWithNewEvents = new Set<string>()

  const watch = (stream: string): void => {
    markChanged.run(stream)
    watchedStreams.add(stream)
  }
  const unwatch = (stream: string): void => {
    deleteWatched.run(stream)
    watchedStreams.delete(stream)
  }

  /** Stores the event as its stream's latest foreign event, and returns a description of it. */
  const recordForeignEvent = ({ stream, revision, position, foreign }: RecordedEvent): string => {
    const reason = `revision ${revision}: ${foreign}`
    saveForeignEvent.run(stream, revision, String(position), reason)
    return reason
  }
  const findLastForeignEvent = async (stream: string): Promise<RecordedEvent | undefined> => {
    try {
      for await (const event of store.readStream(stream, { direction: 'backwards' })) {
        if (isForeignEvent(event)) {
          return event
        }
      }
    } catch (error) {
      if (!(error instanceof StreamAccessDeniedError)) {
        throw error
      }
    }
    return undefined
  }

  const tryReindex = async (stream: string, condition: StreamCondition): Promise<StreamCondition> => {
    try {
      if (condition.problem === 'access-denied') {
        remove(stream)
      } else {
        await reindex(stream)
      }
      return condition
    } catch (error) {
      if (error instanceof StreamAccessDeniedError) {
        return tryReindex(stream, { problem: 'access-denied', firstRevision: -1 })
      }
      if (!(error instanceof RoomIndexingError)) {
        throw error
      }
      return { ...condition, problem: 'unreadable', position: String(error.position), reason: error.message }
    }
  }

  /** Inspects a stream, and reindexes its room if anything has changed. Returns true if cached copies of the room are outdated. */
  const check = async (stream: string, previous: StreamCondition, hasChanged: boolean): Promise<boolean> => {
    const inspection = await store.inspectStream(stream)
    const inspected = { problem: inspection.restriction ?? null, firstRevision: inspection.firstRevision }
    const isUnchanged = !hasChanged && inspected.problem === previous.problem && inspected.firstRevision === previous.firstRevision
    const {
      problem,
      firstRevision,
      position = null,
      reason = null,
    }: StreamCondition = isUnchanged ? inspected : await tryReindex(stream, inspected)
    if (problem === null) {
      unwatch(stream)
    } else {
      saveCondition.run(stream, problem, firstRevision, position, reason, Date.now())
    }
    if (problem !== previous.problem && problem !== null) {
      logger?.error({ stream, problem, position }, describeStreamProblem(stream, problem, reason))
    } else if (problem !== previous.problem) {
      logger?.info({ stream }, `Stream ${stream} is back to normal`)
    }
    // If `$maxCount` is set, every append hides the stream's oldest event. Do not invalidate the stream in that case, because each
    // invalidation also empties the feed's buffer.
    const isSlidingWindow = streamsWithNewEvents.delete(stream) && problem === 'limited'
    return problem !== previous.problem || (problem !== null && firstRevision !== previous.firstRevision && !isSlidingWindow)
  }

  return {
    /** Records that a stream has changed, so that the next `refresh` reindexes its room. */
    watch,
    unwatch,
    /** Records that a watched stream has new events. */
    noteNewEvents: (stream: string): void => {
      watch(stream)
      streamsWithNewEvents.add(stream)
    },
    isWatched: (stream: string): boolean => watchedStreams.has(stream),
    isCheckDue: (): boolean => watchedStreams.size > 0 && selectDue.get(Date.now() - recheckIntervalMs, 1) !== undefined,

    /** Checks the watched streams that have changed or are due for a recheck. Returns the streams whose cached data is outdated. */
    refresh: async (): Promise<readonly string[]> => {
      const outdatedStreams: string[] = []
      const rows = watchedStreams.size > 0 ? selectDue.all(Date.now() - recheckIntervalMs, maxRechecksPerRound) : []
      for (const { stream, hasChanged, ...previous } of rows) {
        if (await check(String(stream), previous as unknown as StreamCondition, hasChanged === 1)) {
          outdatedStreams.push(String(stream))
        }
      }
      return outdatedStreams
    },

    /** Reports events that another program wrote to our streams. For each stream in the batch, the last such event is stored and logged. */
    reportForeignEvents: (events: readonly RecordedEvent[]): void => {
      const lastByStream = new Map(events.filter(isForeignEvent).map((event) => [event.stream, event]))
      for (const [stream, event] of lastByStream) {
        const { revision, position } = event
        const reason = recordForeignEvent(event)
        logger?.warn(
          { stream, problem: 'foreign-events', revision, position: String(position) },
          describeStreamProblem(stream, 'foreign-events', reason),
        )
      }
    },

    /**
     * Deletes the watcher's records of rewritten streams, because a stream name may contain the ID of an erased account. Foreign events
     * that still exist are reported again, under their stream's current name.
     */
    resetAfterRewrite: async (streams: readonly string[]): Promise<void> => {
      let hadForeignEvents = false
      for (const stream of streams) {
        unwatch(stream)
        hadForeignEvents = deleteForeignEvents.run(stream).changes > 0 || hadForeignEvents
      }
      // A rewrite can move events to another of the listed streams, so search all of them.
      for (const stream of hadForeignEvents ? streams : []) {
        const event = await findLastForeignEvent(stream)
        if (event) {
          recordForeignEvent(event)
        }
      }
    },
  }
}
