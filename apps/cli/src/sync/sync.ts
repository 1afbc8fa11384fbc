import { backoffDelay } from '#async'
import { pauseFor } from '#store'
import { createProgressReporter } from '../common/progress.js'
import { formatCount, print, printError, resumeHint, UserError } from '../common/run-command.js'
import { assertPostgresUrl } from './connect-postgres.js'
import { Copier, type CopierDeps } from './copier.js'
import { Database } from './database.js'
import { Lease } from './lease.js'
import { LedgerSource } from './ledger-source.js'
import { prepareSchema } from './prepare-schema.js'
import { getProblemType, SyncError } from './sync-error.js'

const maxSchemaBytes = 63
const retryPolicy = { initialMs: 500, maxMs: 15_000 }
/** Without `--follow`, the command gives up after this many retries without progress, which take at least 30 s. */
const maxRetries = 6
const minItemsOfProgress = 20
/** It retries this often in total, for about ten minutes, while the service rewrites events or rebuilds its index. */
const maxRetriesWhileBusy = 30
/** With `--follow`, the pause collects a busy feed's events into pages. The wait limits how late retention and coverage gaps arrive. */
const followPauseMs = 1_000
const followWaitSeconds = 4
const lastPassTimeoutMs = 8_000

export interface SyncOptions {
  readonly service: string
  readonly keyFile: string
  readonly to: string
  readonly schema: string
  readonly follow?: boolean
}

/** Brings PostgreSQL tables up to date with a running service. See docs/reference/warehouse.md. */
export const sync = async (options: SyncOptions): Promise<void> => {
  assertPostgresUrl(options.to)
  if (options.schema.trim() === '' || Buffer.byteLength(options.schema) > maxSchemaBytes) {
    throw new UserError(`--schema must have 1 to ${maxSchemaBytes} bytes`)
  }
  const run = new SyncRun(options)
  const stop = (): void => run.stop()
  process.once('SIGINT', stop).once('SIGTERM', stop)
  try {
    await run.run()
  } finally {
    process.off('SIGINT', stop).off('SIGTERM', stop)
  }
}

/** Keeps the command going through outages of the service and of PostgreSQL. */
class SyncRun {
  readonly #options: SyncOptions
  readonly #stopping = new AbortController()
  readonly #requests = new AbortController()
  readonly #source: LedgerSource
  /** A failure before the first connection to both is more likely a wrong option than an outage, so it is not retried. */
  #hasConnected = false
  #hasCaughtUp = false
  #reportedDeniedRooms = 0
  #failures = 0
  #failuresWhileBusy = 0

  constructor(options: SyncOptions) {
    this.#options = options
    this.#source = new LedgerSource(options.service, options.keyFile, this.#requests.signal)
  }

  /** A follower makes one last pass, so that exit code 0 always means that the tables are up to date. */
  stop(): void {
    this.#stopping.abort()
    setTimeout(() => this.#requests.abort(), this.#hasCaughtUp ? lastPassTimeoutMs : 0).unref()
  }

  async run(): Promise<void> {
    while (!this.#stopping.signal.aborted) {
      try {
        return await this.#connectAndCopy()
      } catch (error) {
        if (!this.#stopping.signal.aborted) {
          await this.#waitToRetry(error)
        }
      }
    }
    throw new Error(`Stopped before the tables were up to date. ${resumeHint}`)
  }

  async #connectAndCopy(): Promise<void> {
    const { to, schema, follow } = this.#options
    const ledgerId = await this.#source.checkAccess()
    await using database = await Database.connect(to, schema, { stopSignal: this.#stopping.signal })
    await prepareSchema(database, ledgerId)
    await using lease = await Lease.acquire(database)
    this.#hasConnected = true
    const copier = new Copier({ source: this.#source, database, lease, showProgress: this.#showProgress })

    const { inboxBacklog, deniedRooms } = await copier.catchUp()
    this.#hasCaughtUp = true
    this.#failuresWhileBusy = 0
    print(`The tables in ${schema} are up to date.${follow ? ' Following the ledger.' : ''}\n`)
    if (inboxBacklog > 0) {
      printError(`They lack ${formatCount(inboxBacklog, 'callback')} that the service has not recorded from its inbox yet.`)
    }
    this.#reportDeniedRooms(deniedRooms)
    while (this.#options.follow && !this.#stopping.signal.aborted) {
      await pauseFor(followPauseMs, this.#stopping.signal)
      await copier.waitForEvents(followWaitSeconds, this.#stopping.signal)
      this.#reportDeniedRooms((await copier.catchUp()).deniedRooms)
    }
  }

  /** Reports only a change, because a follower makes a pass every few seconds. */
  #reportDeniedRooms(count: number): void {
    if (count === this.#reportedDeniedRooms) {
      return
    }
    this.#reportedDeniedRooms = count
    printError(
      count === 0
        ? 'The tables are no longer incomplete because of an ACL.'
        : `The tables are incomplete for ${formatCount(count, 'room')} that the service may not read. Correct the ACL of each stream that room-ledger doctor or GET /v1/status names. The next pass then copies the missing rows.`,
    )
  }

  readonly #showProgress: CopierDeps['showProgress'] = (step, unit, work) =>
    createProgressReporter(process.stderr, unit)(step, undefined, (advance) =>
      work((count) => {
        // Each attempt copies the newest rooms again, so only a large step shows that the cause of the failures has ended.
        if (this.#hasCaughtUp || count! >= minItemsOfProgress) {
          this.#failures = 0
        }
        if (!this.#hasCaughtUp) {
          advance(count)
        }
      }),
    )

  async #waitToRetry(failure: unknown): Promise<void> {
    if (!(failure instanceof SyncError && failure.isTemporary && this.#hasConnected)) {
      throw failure
    }
    this.#hasCaughtUp = false
    // The next pass says again that the tables are up to date, so it must repeat the warning.
    this.#reportedDeniedRooms = 0
    const isBusy = getProblemType(failure) === '/problems/not-caught-up'
    const failures = isBusy ? ++this.#failuresWhileBusy : ++this.#failures
    if (failures > (isBusy ? maxRetriesWhileBusy : maxRetries) && !this.#options.follow) {
      throw new Error(`${failure.message}\n${resumeHint}`, { cause: failure })
    }
    const delayMs = backoffDelay(failures, retryPolicy)
    printError(`${failure.message}\nRetrying in ${delayMs / 1000} s.`)
    await pauseFor(delayMs, this.#stopping.signal)
  }
}
