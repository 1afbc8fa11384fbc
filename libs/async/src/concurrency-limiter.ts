/** The limits of a `ConcurrencyLimiter`. An omitted limit is not enforced. */
export interface ConcurrencyLimits {
  /** The maximum number of slots in use across all keys. */
  readonly maxTotal?: number
  /** The maximum number of slots in use for one key. Set it below `maxTotal`, so that one key cannot lock the others out. */
  readonly maxPerKey?: number
  /** The maximum total weight (for example, in bytes) of the slots in use. A slot may exceed this limit only if no other slot is in use. */
  readonly maxWeight?: number
}

/** Permission to run one piece of work. */
export interface ConcurrencySlot {
  readonly acquired: true
  /** Frees the slot as soon as all work passed to `holdDuring` has finished. Further calls do nothing. */
  readonly release: () => void
  /** Keeps the slot in use until `work` settles, even if `release` is called first (for example, when the client disconnects). */
  readonly holdDuring: <Result>(work: Promise<Result>) => Promise<Result>
}

export interface LimitReachedResult {
  readonly acquired: false
  /** The limit that was reached. If several were reached, this is the first one in the order listed here. */
  readonly limit: 'maxPerKey' | 'maxTotal' | 'maxWeight'
}

/** Limits the work in flight, in total and per key. Work over a limit is rejected, never queued. */
export class ConcurrencyLimiter {
  readonly #limits: Required<ConcurrencyLimits>
  /** The number of slots in use for each key. Idle keys have no entry. */
  readonly #inFlightByKey = new Map<string, number>()
  #inFlight = 0
  #weight = 0

  constructor({ maxTotal = Infinity, maxPerKey = Infinity, maxWeight = Infinity }: ConcurrencyLimits) {
    this.#limits = { maxTotal, maxPerKey, maxWeight }
  }

  /** The number of slots in use. */
  get inFlight(): number {
    return this.#inFlight
  }

  /** Acquires a slot, which the caller must release. If no slot is available, returns the limit that was reached instead. */
  tryAcquire({ key = '', weight = 0 }: { readonly key?: string; readonly weight?: number } = {}): ConcurrencySlot | LimitReachedResult {
    const inFlightForKey = this.#inFlightByKey.get(key) ?? 0
    if (inFlightForKey >= this.#limits.maxPerKey) {
      return { acquired: false, limit: 'maxPerKey' }
    }
    if (this.#inFlight >= this.#limits.maxTotal) {
      return { acquired: false, limit: 'maxTotal' }
    }
    if (this.#inFlight > 0 && this.#weight + weight > this.#limits.maxWeight) {
      return { acquired: false, limit: 'maxWeight' }
    }
    this.#inFlightByKey.set(key, inFlightForKey + 1)
    this.#inFlight += 1
    this.#weight += weight
    return createSlot(() => this.#free(key, weight))
  }

  #free(key: string, weight: number): void {
    const remaining = this.#inFlightByKey.get(key)! - 1
    if (remaining > 0) {
      this.#inFlightByKey.set(key, remaining)
    } else {
      this.#inFlightByKey.delete(key)
    }
    this.#inFlight -= 1
    this.#weight -= weight
  }
}

/** Creates a slot that calls `free` exactly once, after `release` has been called and all work passed to `holdDuring` has finished. */
const createSlot = (free: () => void): ConcurrencySlot => {
  let isReleased = false
  let isFreed = false
  let holds = 0
  const freeIfUnused = (): void => {
    if (isReleased && holds === 0 && !isFreed) {
      isFreed = true
      free()
    }
  }
  return {
    acquired: true,
    release: () => {
      isReleased = true
      freeIfUnused()
    },
    holdDuring: (work) => {
      holds += 1
      return work.finally(() => {
        holds -= 1
        freeIfUnused()
      })
    },
  }
}
