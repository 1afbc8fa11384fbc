import { EventEmitter, once } from 'node:events'
import { Inject, Injectable } from '@nestjs/common'
import { msUntilNextSecond, Mutex, PeriodicTask } from '#async'
import { isSecretRevoked, readLoggedKeys, type AccessLog } from '#ledger'
import { LOGGER, type ApiKeys, type Logger } from '#platform'
import type { EventStore } from '#store'
import { API_KEYS, EVENT_STORE } from '../../infrastructure/tokens.js'
import { ACCESS_LOG } from '../tokens.js'

type KeysVersion = ReturnType<ApiKeys['takeNewVersions']>[number]

const retryIntervalMs = 5_000

const keepsAccess = (previous: KeysVersion[number], keys: KeysVersion): boolean => {
  const { id, scopes } = previous.credential
  const key = keys.find(({ credential }) => credential.id === id)
  return key !== undefined && !isSecretRevoked(previous, key) && scopes.every((scope) => key.credential.scopes.includes(scope))
}

/** Records the versions of `API_KEYS_FILE` in the access log. Revoking a key must not wait for the store, so they queue up during an outage. */
@Injectable()
export class KeyChangeRecorder {
  private readonly backlog: KeysVersion[]
  private lastRecordedVersion: KeysVersion | undefined
  private handledRestoreCount = 0
  private readonly mutex = new Mutex()
  /** Emits `logged` whenever no version is left to record. */
  private readonly events = new EventEmitter().setMaxListeners(0)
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

  /**
   * Records the keys that were loaded at startup, and each later version. It resolves after the first attempt, even if that fails.
   * @param onRevocation Called for each version that may take access from a key, as the first always may. Its promise resolves once that
   * version is logged.
   */
  async watch(onRevocation: (logged: Promise<unknown>) => void): Promise<void> {
    let previousKeys: KeysVersion | undefined
    const recordVersion = (): Promise<void> => {
      // A flush that is already running must include this version before it emits the event.
      this.queueNewVersions()
      const keys = this.apiKeys?.getCurrentVersion() ?? []
      if (!previousKeys?.every((key) => keepsAccess(key, keys))) {
        onRevocation(once(this.events, 'logged'))
      }
      previousKeys = keys
      return this.recordNow()
    }
    this.stopListening = this.apiKeys?.onReload(() => void recordVersion())
    await recordVersion()
  }

  /**
   * Returns true if another instance has logged a rotation of the key that this instance's file does not have.
   * @throws StoreUnavailableError
   */
  async isRevokedElsewhere(id: string): Promise<boolean> {
    const logged = (await readLoggedKeys(this.store)).keys.find((key) => key.id === id)
    const loaded = this.apiKeys?.findById(id)
    return this.backlog.length === 0 && logged !== undefined && loaded !== undefined && isSecretRevoked(loaded, logged)
  }

  /** Starts retrying the versions that could not be logged, and watching for a restore. */
  start(): void {
    this.task.start()
  }

  async stop(): Promise<void> {
    this.stopListening?.()
    await this.task.stop()
    await this.recordNow()
  }

  private flush(): Promise<void> {
    return this.mutex.runExclusive(async () => {
      this.queueNewVersions()
      this.requeueAfterRestore()
      while (this.backlog[0]) {
        const keys = this.backlog[0].map(({ credential: { id, scopes, mayActFor }, fingerprint, keepsWebhooksOf }) => ({
          id,
          scopes,
          mayActFor,
          fingerprint,
          ...(keepsWebhooksOf && { keepsWebhooksOf }),
        }))
        await this.accessLog.keyChanges.record(keys)
        this.lastRecordedVersion = this.backlog.shift()
      }
      this.events.emit('logged')
    })
  }

  private queueNewVersions(): void {
    this.backlog.push(...(this.apiKeys?.takeNewVersions() ?? []))
  }

  /** A server that was restored under this instance lists the keys of its backup, and webhooks depend on the logged keys. */
  private requeueAfterRestore(): void {
    const restoreCount = this.store.logReplacements.count
    if (restoreCount > this.handledRestoreCount && this.lastRecordedVersion) {
      this.backlog.unshift(this.lastRecordedVersion)
    }
    this.handledRestoreCount = restoreCount
  }

  private reportError({ message }: Error): void {
    this.logger.warn({ context: 'audit' }, `The API keys are not in the access log yet, so webhooks may have to wait: ${message}`)
  }
}
