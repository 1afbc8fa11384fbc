import { randomUUID } from 'node:crypto'
import type { Requester } from '#room'
import { createDeduplicatingAppender, raiseMinimumRelease, type DeduplicatingAppender, type EventStore } from '#store'
import { createApiClientEventMetadata, deriveId, type EnvelopeContext } from '../common/envelope.js'
import { legalHoldsStream } from '../common/streams.js'
import { readLegalHolds, toHoldSubject, type LegalHold, type LegalHoldSubject } from './hold-records.js'

export interface LegalHoldServiceDeps {
  readonly store: EventStore
  readonly stamp: EnvelopeContext
  readonly erasures: { findRunningErasureOf(subject: LegalHoldSubject, checkedIds: Set<string>): Promise<string | undefined> }
  readonly retention: { waitForRunningBatches(): Promise<void> }
}

export interface LegalHoldRequest {
  readonly reason: string
  readonly by: Requester
}

type PlaceResult = LegalHold | { readonly refused: 'erasure-running'; readonly erasureId: string }
type ReleaseResult = LegalHold | { readonly refused: 'unknown-hold'; readonly holdId: string }

/**
 * Places and releases legal holds. `RewriteJob` enforces them. Every method can throw StoreUnavailableError.
 *
 * Instances share no lock. A job writes to the journal and then reads the holds, while `place` writes the hold and then reads the journal.
 * At least one of the two therefore sees the other.
 */
export class LegalHoldService {
  readonly #deps: LegalHoldServiceDeps
  readonly #append: DeduplicatingAppender

  constructor(deps: LegalHoldServiceDeps) {
    this.#deps = deps
    this.#append = createDeduplicatingAppender(deps.store)
  }

  /** Lists all holds, oldest first. */
  list(): Promise<readonly LegalHold[]> {
    return readLegalHolds(this.#deps.store)
  }

  /** Once this method has returned a hold, no instance empties or erases what the hold covers. */
  async place(subject: LegalHoldSubject, request: LegalHoldRequest): Promise<PlaceResult> {
    const { store, erasures, retention } = this.#deps
    const checkedIds = new Set<string>()
    const earlierErasureId = await erasures.findRunningErasureOf(subject, checkedIds)
    if (earlierErasureId !== undefined) {
      return { refused: 'erasure-running', erasureId: earlierErasureId }
    }

    // An older release would ignore the hold.
    await raiseMinimumRelease(store, { release: '0.3.0', feature: 'legal holds' })
    const holdId = randomUUID()
    await this.#record('LegalHoldPlaced', holdId, subject, request)

    const erasureId = await erasures.findRunningErasureOf(subject, checkedIds)
    if (erasureId !== undefined) {
      await this.release(holdId, { ...request, reason: `Withdrawn, because erasure ${erasureId} began at the same time.` })
      return { refused: 'erasure-running', erasureId }
    }
    await retention.waitForRunningBatches()
    return (await this.#find(holdId))!
  }

  /** Releasing a hold again changes nothing. */
  async release(holdId: string, request: LegalHoldRequest): Promise<ReleaseResult> {
    const hold = await this.#find(holdId)
    if (!hold) {
      return { refused: 'unknown-hold', holdId }
    }
    if (hold.releasedAt === null) {
      // The release repeats the subject, so that an erasure of the account removes the reasons of both events.
      await this.#record('LegalHoldReleased', holdId, hold, request)
    }
    return (await this.#find(holdId))!
  }

  async #find(holdId: string): Promise<LegalHold | undefined> {
    return (await this.list()).find((hold) => hold.holdId === holdId)
  }

  #record(type: string, holdId: string, subject: LegalHoldSubject, { reason, by }: LegalHoldRequest): Promise<void> {
    const { now, sdkAppId } = this.#deps.stamp
    const data = { holdId, ...toHoldSubject(subject), reason, requestedBy: { ...by } }
    const metadata = { ...createApiClientEventMetadata(by.id, now), sdkAppId }
    return this.#append(legalHoldsStream, [{ id: deriveId(type, holdId), type, data, metadata }])
  }
}
