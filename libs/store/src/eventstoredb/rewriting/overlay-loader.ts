import type { Logger } from 'pino'
import { KeyedMutex } from '#async'
import { UnreadableLedgerError } from '#store'
import { createRewriteOverlay, isRewriteChunk } from './overlay.js'
import type { ServerStore } from '../esdb-event-store.js'

/** The server stream that stores the replacement events. It is hidden from readers of the log. */
export const overlayStream = 'rewrittenEvents'

const createLostRewritesError = (): UnreadableLedgerError =>
  new UnreadableLedgerError(
    `A scavenge removed events of the stream ${overlayStream}, which was limited, truncated, or deleted. Without them, erased data would be served again. Restore a backup of the server from before the scavenge`,
  )

/** An overlay, with the revision and position of the last event that was read into it. Both are -1 if there is none. */
type LoadedOverlay = ReturnType<typeof createRewriteOverlay> & { revision: number; position: bigint }

/** Keeps the overlay in memory equal to its stream on the server. */
export class OverlayLoader {
  overlay = this.createOverlay()
  private readonly mutex = new KeyedMutex()
  /** The number of log replacements when the overlay was loaded, or -1 before the first load. */
  private loadedAtCount = -1

  constructor(
    private readonly store: ServerStore,
    private readonly logger?: Logger,
  ) {}

  /** True if the overlay may contain rewrites that the server has lost. `sync` then replaces it. */
  get needsReload(): boolean {
    return this.loadedAtCount !== this.countReplacements()
  }

  /** Implements `syncRewrites`. */
  sync(): Promise<bigint> {
    return this.mutex.runExclusive('sync', async () => {
      await (this.needsReload ? this.reload() : this.readNewChunks(this.overlay))
      return this.overlay.position
    })
  }

  /** The old overlay stays in use until the new one is complete, so that no read returns erased data in between. */
  private async reload(): Promise<void> {
    const count = this.countReplacements()
    const overlay = this.createOverlay()
    await this.readNewChunks(overlay)
    const restriction = overlay.revision < 0 ? (await this.store.inspectStream?.(overlayStream))?.restriction : undefined
    if (restriction && ['hard-deleted', 'soft-deleted', 'truncated'].includes(restriction) && (await this.store.lastScavenge?.())) {
      throw createLostRewritesError()
    }
    this.overlay = overlay
    this.loadedAtCount = count
    if (count > 0) {
      this.store.invalidation.invalidate('all')
    }
  }

  private async readNewChunks(overlay: LoadedOverlay): Promise<void> {
    for await (const event of this.store.readStream(overlayStream, { from: overlay.revision + 1 })) {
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
      overlay.revision = event.revision
      overlay.position = event.position
    }
  }

  private createOverlay(): LoadedOverlay {
    return { ...createRewriteOverlay((streams) => this.store.invalidation.invalidate(streams)), revision: -1, position: -1n }
  }

  private countReplacements(): number {
    return this.store.logReplacements?.count ?? 0
  }
}
