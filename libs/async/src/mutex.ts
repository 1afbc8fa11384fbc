import { KeyedMutex } from './keyed-mutex.js'

/** An in-process mutex. It is not reentrant: a task deadlocks if it awaits another task of the same mutex. */
export class Mutex {
  readonly #mutex = new KeyedMutex()

  /** Runs `task` after all earlier tasks have finished, or synchronously if there are none. A failed task does not affect the others. */
  runExclusive<Result>(task: () => Promise<Result>): Promise<Result> {
    return this.#mutex.runExclusive('', task)
  }
}
