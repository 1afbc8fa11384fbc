import { forEachConcurrent, PeriodicTask } from '#async'
import { toOnAirStreamName, toRoomStreamName } from '#room'
import { readLastOwnEvent, StoreUnavailableError, type EventLog } from '#store'
import { ignoreAccessDenied } from '../common/access-denied.js'
import { erasureJournalStream } from '../rewrite/rewrite-journal.js'

/** Returns the grace period: how long a callback may take, and how far a read may lag. */
export const getGraceMs = (confirmationTimeoutMs: number): number => Math.min(confirmationTimeoutMs, 10_000)

/** A finding takes about 2 kB. Any beyond this number is left to a later scan. */
const maxFindings = 20_000
/** A finding can call the vendor, and hundreds at once would overflow the queue of the rate limit. */
const maxConcurrentRooms = 16
const busyTickMs = 50
const outageTickMs = 1_000

/**
 * Decides what becomes of a finding whose grace period has passed. Resolves to `wait` if it must be called again.
 * @param isOutdated Resolves to true if the finding must not be recorded, because an erasure or a restore has happened since the read.
 */
export type FindingHandler = (isOutdated: () => Promise<boolean>) => Promise<'wait' | undefined>

interface PendingFinding {
  readonly roomId: string
  /** By `performance.now()`. */
  readonly dueAt: number
  readonly cacheVersion: number
  readonly erasureRevision: number
  readonly handle: FindingHandler
}

export interface GracePeriodDeps {
  readonly store: EventLog
  readonly graceMs: number
  /** Returns true while callbacks wait in the inbox. They may explain a finding, so every finding waits for them. */
  readonly hasBacklog?: (() => boolean) | undefined
  readonly onError: (error: unknown) => void
}

/**
 * Keeps the drift scan's findings until their callbacks have had time to arrive. They are only in memory: after a restart, the scan finds
 * the real ones again.
 */
export class GracePeriod {
  readonly ms: number
  /** In the order in which they are due. */
  private readonly findings = new Map<string, PendingFinding>()
  private readonly task: PeriodicTask
  private isStoreDown = false

  constructor(private readonly deps: GracePeriodDeps) {
    this.ms = deps.graceMs
    this.task = new PeriodicTask({
      intervalMs: () => (this.isStoreDown ? Math.max(busyTickMs, Math.min(outageTickMs, this.ms)) : busyTickMs),
      isIdle: () => this.findings.size === 0,
      run: (signal) => this.handleDueFindings(signal),
      onError: deps.onError,
    })
  }

  start(): void {
    this.task.start()
  }

  stop(): Promise<void> {
    return this.task.stop()
  }

  has(roomId: string, key: string): boolean {
    return this.findings.has(toFindingId(roomId, key))
  }

  /**
   * Returns false if the finding was not added, because the same one is waiting or too many are.
   * @throws StoreUnavailableError
   */
  async add(roomId: string, key: string, handle: FindingHandler): Promise<boolean> {
    const isRejected = (): boolean => this.has(roomId, key) || this.findings.size >= maxFindings
    if (isRejected()) {
      return false
    }
    const cacheVersion = this.deps.store.invalidation.version
    const erasureRevision = (await readLastOwnEvent(this.deps.store, erasureJournalStream).catch(ignoreAccessDenied))?.revision ?? -1
    if (isRejected()) {
      return false
    }
    this.findings.set(toFindingId(roomId, key), { roomId, dueAt: performance.now() + this.ms, cacheVersion, erasureRevision, handle })
    this.task.wake()
    return true
  }

  cancel(roomId: string, key: string): void {
    this.findings.delete(toFindingId(roomId, key))
  }

  private async handleDueFindings(signal: AbortSignal): Promise<void> {
    const { hasBacklog, onError } = this.deps
    if (this.findings.size === 0 || hasBacklog?.()) {
      return
    }
    const now = performance.now()
    this.isStoreDown = false
    const keepDuringOutage = (error: unknown): 'wait' | undefined => {
      if (error instanceof StoreUnavailableError) {
        this.isStoreDown = true
        return 'wait'
      }
      onError(error)
      return undefined
    }
    const dueFindings: [string, PendingFinding][] = []
    for (const [id, finding] of this.findings) {
      if (finding.dueAt > now) {
        break
      }
      dueFindings.push([id, finding])
    }
    // A room's findings are handled in order, because the first can make the others obsolete.
    const handleRoom = async (roomFindings: typeof dueFindings): Promise<void> => {
      for (const [id, finding] of roomFindings) {
        if (signal.aborted || this.isStoreDown || hasBacklog?.() || this.findings.get(id) !== finding) {
          continue
        }
        if (
          (await finding.handle(() => this.isOutdated(finding)).catch(keepDuringOutage)) !== 'wait' &&
          this.findings.get(id) === finding
        ) {
          this.findings.delete(id)
        }
      }
    }
    await forEachConcurrent([...Map.groupBy(dueFindings, ([, { roomId }]) => roomId).values()], handleRoom, maxConcurrentRooms)
  }

  /** A read can name an account that none of the room's events names, so any erasure outdates it. */
  private async isOutdated({ roomId, cacheVersion, erasureRevision }: PendingFinding): Promise<boolean> {
    const { store } = this.deps
    const entries = await Array.fromAsync(store.readStream(erasureJournalStream, { from: erasureRevision + 1 })).catch(ignoreAccessDenied)
    const wasRewritten = [toRoomStreamName(roomId), toOnAirStreamName(roomId)].some((stream) =>
      store.invalidation.isOutdated(cacheVersion, stream),
    )
    return wasRewritten || (entries ?? []).some(({ type }) => type === 'ErasureBegun')
  }
}

const toFindingId = (roomId: string, key: string): string => `${key} ${roomId}`
