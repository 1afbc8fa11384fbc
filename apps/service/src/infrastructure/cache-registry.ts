import { Injectable } from '@nestjs/common'

/**
 * Tracks the in-memory caches that can contain personal data. They are all cleared whenever an erasure or the retention job rewrites
 * events. Register a cache in the provider that creates it.
 */
@Injectable()
export class CacheRegistry {
  private readonly clearFunctions: (() => void)[] = []

  register(clear: () => void): void {
    this.clearFunctions.push(clear)
  }

  clearAll(): void {
    for (const clear of this.clearFunctions) {
      clear()
    }
  }
}
