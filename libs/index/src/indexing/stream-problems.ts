import type { DatabaseSync } from 'node:sqlite'
import { getRoomIdOfStream } from '#room'
import type { StreamRestriction } from '#store'

/**
 * The kinds of problems that one of the ledger's streams can have. These are the server's restrictions (`StreamRestriction`) and two more:
 * - `foreign-events`: another program has written to the stream. Those events are skipped.
 * - `unreadable`: an event cannot be indexed, for example because a newer release wrote it.
 */
export type StreamProblemKind = StreamRestriction | 'foreign-events' | 'unreadable'

export interface StreamProblem {
  readonly stream: string
  readonly kind: StreamProblemKind
  /** The log position of the event that caused the problem. Null unless `kind` is `foreign-events` or `unreadable`. */
  readonly position: string | null
  /** Explains the effect on the room and what to do. */
  readonly message: string
}

const explanations: Readonly<Record<StreamProblemKind, string>> = {
  'hard-deleted': 'was permanently deleted. The room is gone, and its callbacks are quarantined. Use another room ID, or restore a backup',
  'access-denied':
    "has an ACL that denies reading. The room is not listed, and its callbacks are quarantined. Correct the stream's ACL, then replay them",
  'soft-deleted':
    "was deleted, so the room is gone. To bring it back, remove $tb from the stream's metadata before the next scavenge. If the deletion was intended, hard-delete the stream",
  'read-only': "has an ACL that denies writing. The room's callbacks are quarantined. Correct the stream's ACL, then replay them",
  limited:
    "has $maxAge or $maxCount set, so the room loses its old events. Remove the limit from the stream's metadata before the next scavenge",
  truncated: "has lost its first events. To bring them back, remove $tb from the stream's metadata before the next scavenge",
  'foreign-events':
    'contains events that the ledger did not write. They are skipped. Make the other program use other streams, or migrate the ledger to an EVENT_STORE_PREFIX',
  unreadable: 'has an event that cannot be indexed, so the room is out of date in lists',
}

const removeTruncation = "Remove $tb from the stream's metadata before the next scavenge"
/** For the streams that hold the ledger's own records, such as `rewrittenEvents` or `webhooks`. */
const nonRoomExplanations: typeof explanations = {
  ...explanations,
  'hard-deleted': 'was permanently deleted, but the ledger depends on it. Migrate the ledger to a new store before the next scavenge',
  'access-denied': "has an ACL that denies reading, but the ledger depends on it. Correct the stream's ACL",
  'soft-deleted': `was deleted, but the ledger depends on it. ${removeTruncation}`,
  'read-only': "has an ACL that denies writing, but the ledger depends on it. Correct the stream's ACL",
  limited:
    "has $maxAge or $maxCount set, but the ledger depends on its events. Remove the limit from the stream's metadata before the next scavenge",
  truncated: `was truncated, but the ledger depends on its events. ${removeTruncation}`,
}

export const streamProblemKinds = Object.keys(explanations) as readonly StreamProblemKind[]

/**
 * Returns a message that explains a stream's problem to an operator.
 * @param reason A description of the event that caused the problem.
 */
export const describeStreamProblem = (stream: string, kind: StreamProblemKind, reason?: string | null): string =>
  `Stream ${stream} ${(getRoomIdOfStream(stream) === undefined ? nonRoomExplanations : explanations)[kind]}${reason ? ` (${reason})` : ''}`

const problemsSql = `
  SELECT stream, problem AS kind, position, reason FROM watched_streams WHERE problem IS NOT NULL
  UNION ALL SELECT stream, 'foreign-events', position, reason FROM foreign_events`

interface ProblemRow extends Omit<StreamProblem, 'message'> {
  readonly reason: string | null
}

/** Creates the queries that report problems with room streams, such as a deletion by a database administrator. */
export const createStreamProblemReader = (db: DatabaseSync) => {
  const selectProblems = db.prepare(`SELECT * FROM (${problemsSql}) WHERE :kind IS NULL OR kind = :kind ORDER BY stream, kind LIMIT :limit`)
  const selectCounts = db.prepare(`SELECT kind, count(*) AS count FROM (${problemsSql}) GROUP BY kind`)
  const selectWatched = db.prepare('SELECT 1 FROM watched_streams WHERE stream = ?')
  return {
    listStreamProblems: (limit: number, kind?: StreamProblemKind): readonly StreamProblem[] =>
      (selectProblems.all({ limit, kind: kind ?? null }) as unknown as readonly ProblemRow[]).map(({ reason, ...problem }) => ({
        ...problem,
        message: describeStreamProblem(problem.stream, problem.kind, reason),
      })),
    countStreamProblems: (): { readonly [Kind in StreamProblemKind]?: number } =>
      Object.fromEntries(selectCounts.all().map(({ kind, count }) => [kind, count])),
    isRestricted: (stream: string): boolean => selectWatched.get(stream) !== undefined,
  }
}
