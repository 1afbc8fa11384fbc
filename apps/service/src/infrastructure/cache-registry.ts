import { Injectable } from '@nestjs/common'

/**
 * The list of in-memory caches that can hold personal data. The erasure module clears them all whenever an erasure or retention rewrites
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
