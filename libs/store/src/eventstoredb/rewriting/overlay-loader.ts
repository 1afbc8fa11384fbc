import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import type { Logger } from 'pino'
import { Mutex, singleFlight } from '#async'
import { UnreadableLedgerError, type RecordedEvent } from '#store'
import { isSqliteBusyError } from '#store/sqlite-file'
import { OverlayFile, OverlayFileError, transientLocations } from './overlay-file.js'
import { createRewriteOverlay, isRewriteChunk, type RewriteOverlay } from './overlay.js'
import type { ServerStore } from '../esdb-event-store.js'

/** The server stream that stores the replacement events. It is hidden from readers of the log. */
export const overlayStream = 'rewrittenEvents'

const createLostRewritesError = (): UnreadableLedgerError =>
  new UnreadableLedgerError(
    `A scavenge removed events of the stream ${overlayStream}, which was limited, truncated, or deleted. Without them, erased data would be served again. Restore a backup of the server from before the scavenge`,
  )

/** A long load saves its progress this often, so that the next start can continue it. */
const chunksPerSave = 100

/** Keeps the overlay equal to its stream on the server. */
export class OverlayLoader {
  overlay = createRewriteOverlay()
  /** Implements `getNewestSeenRewrite`. */
  newestSeenPosition = -1n
  private readonly mutex = new Mutex()
  /** The number of log replacements when the overlay was loaded, or -1 before the first load. */
  private loadedAtCount = -1
  private hasFileFailed = false
  /** True from the first new chunk until a sync has reached the end of the stream. */
  private hasBacklog = false
  private readonly syncBacklog = singleFlight(() => this.sync())

  /** @param path The file that keeps the overlay for the next start. Default: a temporary file. */
  constructor(
    private readonly store: ServerStore,
    private readonly logger?: Logger,
    private readonly path?: string,
  ) {}

  /** True if the overlay is unusable, or may contain rewrites that the server has lost. `sync` then replaces it. */
  get needsReload(): boolean {
    return this.loadedAtCount !== this.countReplacements() || this.overlay.file.failure !== undefined
  }

  /** Implements `syncRewrites`. */
  sync(): Promise<bigint> {
    return this.mutex.runExclusive(async () => {
      try {
        await this.update()
      } catch (error) {
        if (!(error instanceof OverlayFileError)) {
          throw error
        }
        this.abandonFile(error)
        await this.reload()
      }
      this.hasBacklog = false
      return this.overlay.position
    })
  }

  /** Call this before a read, because the rest of a half-loaded backlog may erase its events. @throws StoreUnavailableError */
  async finishBacklog(): Promise<void> {
    if (this.hasBacklog) {
      await this.syncBacklog()
    }
  }

  /** Close the store first, which ends a load in flight. */
  close(): Promise<void> {
    return this.mutex.runExclusive(async () => this.overlay.file.close())
  }

  private async update(): Promise<void> {
    if (this.needsReload) {
      return this.reload()
    }
    if (this.overlay.revision < 0) {
      const firstEvent = await this.readFirstEvent()
      if (!firstEvent) {
        return
      }
      this.replaceOverlay(await this.openOverlay(firstEvent))
      if (this.overlay.revision < 0) {
        this.addEvent(this.overlay, firstEvent)
      } else {
        this.store.invalidation.invalidate('all')
      }
    }
    await this.readNewChunks(this.overlay)
  }

  /** The old overlay stays in use until the new one is complete, so that no read returns erased data in between. */
  private async reload(): Promise<void> {
    const count = this.countReplacements()
    const firstEvent = await this.readFirstEvent()
    if (this.overlay.file.failure && !this.hasFileFailed) {
      this.abandonFile(this.overlay.file.failure)
    }
    if (firstEvent) {
      using cleanup = new DisposableStack()
      const overlay = cleanup.adopt(await this.openOverlay(firstEvent), ({ file }) => file.close())
      await this.readNewChunks(overlay)
      cleanup.move()
      this.replaceOverlay(overlay)
    } else {
      await this.assertNotScavenged()
      this.replaceOverlay(createRewriteOverlay())
    }
    if (this.path !== undefined && (!firstEvent || this.hasFileFailed)) {
      OverlayFile.remove(this.path)
    }
    const isFirstLoad = this.loadedAtCount < 0
    this.loadedAtCount = count
    if (!isFirstLoad) {
      this.store.invalidation.invalidate('all')
    }
  }

  /** A full or failing disk must not keep an instance from applying erasures. */
  private abandonFile(error: OverlayFileError): void {
    this.hasFileFailed = true
    this.logger?.error({ file: this.path }, `${error.message}. Keeping the index in memory. Check the disk, and then restart`)
    this.store.invalidation.invalidate('all')
  }

  /** Returns the saved overlay if the server still has the last event that was read into it. Otherwise, returns an empty overlay. */
  private async openOverlay(firstEvent: RecordedEvent): Promise<RewriteOverlay> {
    // A chunk's ID is random, and no export, backup, or migration copies it.
    const open = (location: string): RewriteOverlay =>
      createRewriteOverlay((streams) => this.store.invalidation.invalidate(streams), new OverlayFile(location, firstEvent.id))
    if (this.hasFileFailed || this.path === undefined) {
      return open(this.hasFileFailed ? transientLocations.memory : transientLocations.temporary)
    }
    try {
      using cleanup = new DisposableStack()
      const overlay = cleanup.adopt(open(this.path), ({ file }) => file.close())
      if (await this.matchesServer(overlay)) {
        cleanup.move()
        return overlay
      }
    } catch (error) {
      if (!(error instanceof OverlayFileError)) {
        throw error
      }
      // During a reload, the old overlay still has the file open.
      if (isSqliteBusyError(error.cause)) {
        return open(transientLocations.temporary)
      }
    }
    this.logger?.warn({ file: this.path }, `${this.path} is damaged or was built from another log. Rebuilding it from the event log`)
    OverlayFile.remove(this.path)
    const overlay = open(this.path)
    if (overlay.revision >= 0) {
      overlay.file.close()
      throw new OverlayFileError(new Error('it cannot be deleted'))
    }
    return overlay
  }

  private async matchesServer({ revision, endsWith }: RewriteOverlay): Promise<boolean> {
    return revision < 0 || (await Array.fromAsync(this.store.readStream(overlayStream, { from: revision, limit: 1 }))).some(endsWith)
  }

  private replaceOverlay(overlay: RewriteOverlay): void {
    this.overlay.file.close()
    this.overlay = overlay
    this.newestSeenPosition = overlay.position
  }

  private async readFirstEvent(): Promise<RecordedEvent | undefined> {
    const [event] = await Array.fromAsync(this.store.readStream(overlayStream, { limit: 1 }))
    if (event && event.revision > 0) {
      throw createLostRewritesError()
    }
    return event
  }

  private async assertNotScavenged(): Promise<void> {
    const restriction = (await this.store.inspectStream(overlayStream)).restriction
    if (restriction && ['hard-deleted', 'soft-deleted', 'truncated'].includes(restriction) && (await this.store.lastScavenge())) {
      throw createLostRewritesError()
    }
  }

  private async readNewChunks(overlay: RewriteOverlay): Promise<void> {
    const from = overlay.revision + 1
    for await (const event of this.store.readStream(overlayStream, { from })) {
      this.addEvent(overlay, event)
      await yieldToEventLoop()
    }
    if (overlay.revision >= from) {
      overlay.save()
    }
  }

  private addEvent(overlay: RewriteOverlay, event: RecordedEvent): void {
    this.hasBacklog = true
    if (event.position > this.newestSeenPosition) {
      this.newestSeenPosition = event.position
    }
    if (event.revision > overlay.revision + 1) {
      throw createLostRewritesError()
    }
    if (isRewriteChunk(event)) {
      overlay.addChunk(event)
    } else {
      this.logger?.warn(
        { stream: overlayStream, problem: 'foreign-events', revision: event.revision, position: String(event.position) },
        `Stream ${overlayStream} contains an event that the ledger did not write. Skipping the event`,
      )
    }
    overlay.advanceTo(event)
    if (event.revision % chunksPerSave === 0) {
      overlay.save()
    }
  }

  private countReplacements(): number {
    return this.store.logReplacements.count
  }
}
