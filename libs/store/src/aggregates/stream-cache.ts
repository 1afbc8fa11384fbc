import { LRUCache } from 'lru-cache'
import { CacheInvalidation } from '../port/cache-invalidation.js'

/** Where a cached value comes from. */
export interface CacheSource {
  /** The stream that the value was computed from, or undefined if it depends on all streams. */
  readonly stream: string | undefined
  /** The cache's `version` from before the value was loaded. */
  readonly version: number
}

export interface StreamCacheOptions<Value> {
  /** The store's signal. Omit it only if the events never change. */
  readonly invalidation?: CacheInvalidation | undefined
  /** The total size above which the least recently used values are evicted, in the unit of `sizeOf`. */
  readonly maxSize: number
  readonly sizeOf: (value: Value, key: string) => number
}

/** An LRU cache of values computed from events. It never returns a value whose stream was invalidated after the value began to load. */
export class StreamCache<Value> {
  readonly #invalidation: CacheInvalidation
  readonly #entries: LRUCache<string, CacheSource & { readonly value: Value }>

  constructor({ invalidation = new CacheInvalidation(), maxSize, sizeOf }: StreamCacheOptions<Value>) {
    this.#invalidation = invalidation
    this.#entries = new LRUCache({ maxSize, sizeCalculation: ({ value }, key) => Math.max(1, Math.ceil(sizeOf(value, key))) })
  }

  /** Read this before loading a value, and pass it to `set`. */
  get version(): number {
    return this.#invalidation.version
  }

  isOutdated({ stream, version }: CacheSource): boolean {
    return this.#invalidation.isOutdated(version, stream)
  }

  get(key: string): Value | undefined {
    const entry = this.#entries.get(key)
    if (entry && this.isOutdated(entry)) {
      this.#entries.delete(key)
      return undefined
    }
    return entry?.value
  }

  set(key: string, value: Value, source: CacheSource): void {
    if (!this.isOutdated(source)) {
      this.#entries.set(key, { value, stream: source.stream, version: source.version })
    }
  }

  delete(key: string): void {
    this.#entries.delete(key)
  }
}
