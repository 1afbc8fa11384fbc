import type { EventStore } from '#store'
import { ignoreAccessDenied } from '../common/access-denied.js'
import type { RoomLedger } from '../rooms/room-ledger.js'
import type { Candidate, Exclusion } from './candidate.js'
import { findRepeatedCallbacks, type MatchConfirmer } from './erased-duplicates.js'
import { ErasedEventFinder, type EventIndex } from './erased-event-finder.js'
import { ErasureTracker } from './erasure-tracker.js'
import { ExpiryCheck, type RetentionPolicy } from './expiry-check.js'

export interface AdmissionDeps {
  readonly store: EventStore
  readonly ledger: RoomLedger
  readonly now: () => string
  /** Omitted by the commands that run without the service. */
  readonly eventIndex?: EventIndex | undefined
  /** Default: data is kept forever. */
  readonly retention?: RetentionPolicy | undefined
}

/**
 * Keeps old data from bringing back an erased account or an expired room. Both rewrite the event IDs by which an append detects
 * duplicates. Every callback passes this check right before its append, whether it is live, drained, imported, or replayed. When in doubt,
 * the callback is admitted.
 */
export class Admission {
  readonly #deps: AdmissionDeps
  readonly #erasures: ErasureTracker
  readonly #finder: ErasedEventFinder
  readonly #expiry: ExpiryCheck | undefined

  constructor(deps: AdmissionDeps) {
    this.#deps = deps
    this.#erasures = new ErasureTracker(deps.store)
    this.#finder = new ErasedEventFinder(deps.store, deps.eventIndex)
    this.#expiry = deps.retention?.days ? new ExpiryCheck(deps, deps.retention) : undefined
  }

  /**
   * Returns the callbacks that must not be appended, each with the reason.
   * @param callbacks Callbacks of one stream.
   * @param toCandidate Not called on a ledger without erasures and retention.
   * @throws StoreUnavailableError
   */
  async check<Callback>(
    callbacks: readonly Callback[],
    toCandidate: (callback: Callback) => Candidate,
    confirmMatch?: MatchConfirmer,
  ): Promise<ReadonlyMap<Callback, Exclusion>> {
    const exclusions = new Map<Callback, Exclusion>()
    const erasures = await this.#erasures.load().catch(ignoreAccessDenied)
    if (callbacks.length === 0 || (!erasures && !this.#expiry)) {
      return exclusions
    }
    const candidates = callbacks.map(toCandidate)
    const findRepeated = async (batch: readonly Candidate[]): Promise<ReadonlyMap<Candidate, Exclusion> | undefined> =>
      erasures &&
      findRepeatedCallbacks({ ...this.#deps, ...erasures, find: (query) => this.#finder.find(query, erasures), confirmMatch }, batch)
    let repeated = await findRepeated(candidates)
    const expired = await this.#expiry?.findExpired(candidates.filter((candidate) => !repeated?.has(candidate))).catch(ignoreAccessDenied)
    // An expired create is not recorded, so it must not make the later callbacks pass for those of a room that is still open.
    if (expired?.some(({ type }) => type === 'RoomCreated')) {
      repeated = await findRepeated(candidates.filter((candidate) => !expired.includes(candidate)))
    }
    for (const [index, candidate] of candidates.entries()) {
      const exclusion = expired?.includes(candidate) ? 'expired' : repeated?.get(candidate)
      if (exclusion) {
        exclusions.set(callbacks[index]!, exclusion)
      }
    }
    return exclusions
  }
}
