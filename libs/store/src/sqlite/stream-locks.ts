/** Delays appends to streams whose events are moving to another stream. A stream can have several locks at a time. */
export class StreamLocks {
  readonly #locks = new Map<string, { count: number; readonly released: PromiseWithResolvers<void> }>()

  /** Disposing of the result more than once has no further effect. */
  acquire(stream: string): Disposable {
    const lock = this.#locks.get(stream) ?? { count: 0, released: Promise.withResolvers<void>() }
    lock.count += 1
    this.#locks.set(stream, lock)
    const cleanup = new DisposableStack()
    cleanup.defer(() => {
      lock.count -= 1
      if (lock.count === 0) {
        this.#locks.delete(stream)
        lock.released.resolve()
      }
    })
    return cleanup
  }

  get isAnyLocked(): boolean {
    return this.#locks.size > 0
  }

  isLocked(stream: string): boolean {
    return this.#locks.has(stream)
  }

  async waitForRelease(stream: string): Promise<void> {
    await this.#locks.get(stream)?.released.promise
  }
}
