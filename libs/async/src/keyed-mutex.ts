/** Provides one in-process mutex per key. It is not reentrant: a task deadlocks if it awaits another task with the same key. */
export class KeyedMutex {
  /** The last task in the queue of each locked key. */
  readonly #lastTasks = new Map<string, Promise<unknown>>()

  /** The number of keys with a running or waiting task. An idle key uses no memory. */
  get lockedKeys(): number {
    return this.#lastTasks.size
  }

  /**
   * Runs `task` after all earlier tasks with the same key have finished. If there are none, the task starts synchronously. A failed task
   * does not affect the other tasks.
   */
  runExclusive<Result>(key: string, task: () => Promise<Result>): Promise<Result> {
    const previous = this.#lastTasks.get(key)
    const current = previous ? previous.then(task, task) : task()
    this.#lastTasks.set(key, current)
    const unlock = (): void => {
      if (this.#lastTasks.get(key) === current) {
        this.#lastTasks.delete(key)
      }
    }
    current.then(unlock, unlock)
    return current
  }
}
