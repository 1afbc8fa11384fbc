import { Inject, Injectable } from '@nestjs/common'
import { msUntilNextSecond, Mutex, PeriodicTask } from '#async'
import type { AccessLog } from '#ledger'
import { LOGGER, type ApiKeys, type Logger } from '#platform'
import type { EventStore } from '#store'
import { API_KEYS, EVENT_STORE } from '../../infrastructure/tokens.js'
import { ACCESS_LOG } from '../tokens.js'

type KeysVersion = ReturnType<ApiKeys['takeNewVersions']>[number]

const retryIntervalMs = 5_000

/** Records the versions of `API_KEYS_FILE` in the access log. Revoking a key must not wait for the store, so they queue up during an outage. */
@Injectable()
export class KeyChangeRecorder {
  private readonly backlog: KeysVersion[]
  private lastRecordedVersion: KeysVersion | undefined
  private handledRestoreCount = 0
  private readonly mutex = new Mutex()
  private stopListening: (() => void) | undefined
  private readonly task = new PeriodicTask({
    intervalMs: () => (this.backlog.length > 0 ? retryIntervalMs : msUntilNextSecond()),
    run: () => this.flush(),
    onError: (error) => this.reportError(error),
  })

  constructor(
    @Inject(API_KEYS) private readonly apiKeys: ApiKeys | undefined,
    @Inject(LOGGER) private readonly logger: Logger,
    @Inject(ACCESS_LOG) private readonly accessLog: AccessLog,
    @Inject(EVENT_STORE) private readonly store: EventStore,
  ) {
    // Unsetting API_KEYS_FILE removes all keys.
    this.backlog = apiKeys ? [] : [[]]
  }

  /** Records the keys once, and only logs a failure. */
  async recordNow(): Promise<void> {
    await this.flush().catch((error: Error) => this.reportError(error))
  }

  /** @param afterReload Runs as soon as a new version of the file is logged, or the first attempt to log it has failed. */
  start(afterReload: () => Promise<void>): void {
    this.stopListening = this.apiKeys?.onReload(() => void this.recordNow().then(afterReload))
    this.task.start()
  }

  async stop(): Promise<void> {
    this.stopListening?.()
    await this.task.stop()
    await this.recordNow()
  }

  private flush(): Promise<void> {
    return this.mutex.runExclusive(async () => {
      this.backlog.push(...(this.apiKeys?.takeNewVersions() ?? []))
      this.requeueAfterRestore()
      while (this.backlog[0]) {
        const keys = this.backlog[0].map(({ credential: { id, scopes, mayActFor }, fingerprint }) => ({
          id,
          scopes,
          mayActFor,
          fingerprint,
        }))
        await this.accessLog.keyChanges.record(keys)
        this.lastRecordedVersion = this.backlog.shift()
      }
    })
  }

  /** A server that was restored under this instance lists the keys of its backup, and webhooks depend on the logged keys. */
  private requeueAfterRestore(): void {
    const restoreCount = this.store.logReplacements?.count ?? 0
    if (restoreCount > this.handledRestoreCount && this.lastRecordedVersion) {
      this.backlog.unshift(this.lastRecordedVersion)
    }
    this.handledRestoreCount = restoreCount
  }

  private reportError({ message }: Error): void {
    this.logger.warn({ context: 'audit' }, `The API keys are not in the access log yet: ${message}`)
  }
}
