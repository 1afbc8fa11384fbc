import type { Duplex } from 'node:stream'
import { DatabaseError, escapeLiteral } from 'pg'
import { withTimeout } from '#async'
import { pauseFor } from '#store'
import { printError } from '../common/run-command.js'
import { connectToPostgres, disconnectFromPostgres } from './connect-postgres.js'

const defaultCheckIntervalMs = 20_000
/** One check is not enough, because the statement or its response may be in transit. */
const maxChecksWithoutWork = 3
/** About an hour. */
const maxInconclusiveChecks = 144
const connectTimeoutMs = 10_000
const queryTimeoutMs = 5_000

/** Identifies a transaction on the server. A process ID alone may belong to another client of a pooler, or to a new server. */
export interface ServerTransaction {
  readonly pid: number
  readonly start: string
}

export const selectTransaction = 'SELECT pg_backend_pid() AS pid, extract(epoch FROM now())::text AS start'
const fromSession = ({ pid }: ServerTransaction): string => `FROM pg_stat_activity WHERE pid = ${Number(pid)} AND pid <> pg_backend_pid()`
const hasSameStart = ({ start }: ServerTransaction): string => `extract(epoch FROM xact_start)::text = ${escapeLiteral(start)}`
/** Without `track_activities`, the server reports no start. */
const selectIfWorking = (transaction: ServerTransaction): string =>
  `SELECT ${fromSession(transaction)} AND coalesce(${hasSameStart(transaction)}, true) AND wait_event_type IS DISTINCT FROM 'Client'`
const terminateTransaction = (transaction: ServerTransaction): string =>
  `SELECT pg_terminate_backend(pid) ${fromSession(transaction)} AND ${hasSameStart(transaction)}`

export interface WatchOptions {
  /** After this signal, a statement is abandoned at its next check. */
  readonly stopSignal?: AbortSignal
  readonly checkIntervalMs?: number
}

interface WatchedStatement {
  /** Undefined for a statement that is never slow. */
  readonly transaction: ServerTransaction | undefined
  readonly finished: AbortSignal
  readonly socket: Duplex
}

/**
 * Destroys a statement's socket if no response will come, which fails the statement and every later one. A slow statement is as silent as a
 * lost connection, so a second connection checks whether the server is still working on it. It never throws.
 */
export const watchStatement = async (
  url: string,
  { transaction, finished, socket }: WatchedStatement,
  { stopSignal, checkIntervalMs = defaultCheckIntervalMs }: WatchOptions,
): Promise<void> => {
  const startedAt = performance.now()
  const describeSilence = (): string => `no response for ${Math.round((performance.now() - startedAt) / 1000)} s`
  let previousResult: CheckResult | undefined
  let streak = 0
  for (;;) {
    await pauseFor(checkIntervalMs, finished)
    const result = transaction && !finished.aborted ? await findOnServer(url, selectIfWorking(transaction)) : 'absent'
    if (finished.aborted) {
      return
    }
    streak = result === previousResult ? streak + 1 : 1
    previousResult = result
    const maxStreak = { found: Infinity, absent: maxChecksWithoutWork, inconclusive: maxInconclusiveChecks }[result]
    if (streak >= maxStreak || stopSignal?.aborted) {
      break
    }
    if (streak === 1 && result !== 'absent') {
      const reason = result === 'found' ? 'a statement is slow or waits for a lock' : 'no second connection is available to check why'
      printError(`--to: PostgreSQL: ${describeSilence()}, and ${reason}. Still waiting.`)
    }
  }
  socket.destroy(new Error(describeSilence()))
  if (transaction) {
    // The server may not notice that the connection is gone, and the transaction's locks would keep the next attempt out.
    await findOnServer(url, terminateTransaction(transaction))
  }
}

/** `absent` includes an unreachable server. A check is `inconclusive` if it is rejected, or if a full pooler lets it log in and then wait. */
type CheckResult = 'found' | 'absent' | 'inconclusive'

/**
 * Runs a query as the login role, because a group role can neither see nor end the login's sessions. Both statements are one message, which
 * cannot have parameters. They then share a transaction, so the role does not stay on a pooler's connection.
 */
const findOnServer = async (url: string, sql: string): Promise<CheckResult> => {
  await using cleanup = new AsyncDisposableStack()
  try {
    const client = cleanup.adopt(await connectToPostgres(url, connectTimeoutMs), disconnectFromPostgres)
    const results = await withTimeout(queryTimeoutMs, () => client.query(`SET LOCAL ROLE NONE; ${sql}`), { fallback: undefined })
    if (!results) {
      return 'inconclusive'
    }
    return [results].flat().at(-1)!.rows.length > 0 ? 'found' : 'absent'
  } catch (error) {
    return error instanceof DatabaseError ? 'inconclusive' : 'absent'
  }
}
