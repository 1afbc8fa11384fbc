/** The streams whose cached data is outdated. */
export type OutdatedStreams = readonly string[] | 'all'

/** Bounds the memory for stream names. Beyond this number, all streams count as invalidated, and tracking starts over. */
const maxTrackedStreams = 10_000

/**
 * Signals that data computed from a stream is outdated although nothing was appended. The store signals when it starts to return rewritten
 * events. A projector signals once it has replaced the stream's rows, because a cache may have loaded an old snapshot in between. It also
 * signals if the server hides events or the log was restored from a backup.
 *
 * Most caches observe the signal through `StreamCache`.
 */
export class CacheInvalidation {
  readonly #versionsByStream = new Map<string, number>()
  readonly #listeners: ((streams: OutdatedStreams) => void)[] = []
  #version = 0
  #versionOfAll = 0

  /** Increases with every invalidation. Read it before loading data, and pass it to `isOutdated` later. */
  get version(): number {
    return this.#version
  }

  /** Returns true if the stream was invalidated after `version` was read. Omit the stream for data that depends on all streams. */
  isOutdated(version: number, stream?: string): boolean {
    return version < (stream === undefined ? this.#version : (this.#versionsByStream.get(stream) ?? this.#versionOfAll))
  }

  /** Lists the streams that were invalidated after `version` was read. */
  listOutdated(version: number): OutdatedStreams {
    return version < this.#versionOfAll ? 'all' : [...this.#versionsByStream.keys()].filter((stream) => this.isOutdated(version, stream))
  }

  invalidate(streams: OutdatedStreams): void {
    this.#version += 1
    if (streams === 'all' || this.#versionsByStream.size + streams.length > maxTrackedStreams) {
      this.#versionsByStream.clear()
      this.#versionOfAll = this.#version
    } else {
      for (const stream of streams) {
        this.#versionsByStream.set(stream, this.#version)
      }
    }
    for (const listener of this.#listeners) {
      listener(streams)
    }
  }

  /** Calls the listener synchronously on every invalidation, for as long as the store is open. */
  subscribe(listener: (streams: OutdatedStreams) => void): void {
    this.#listeners.push(listener)
  }
}
