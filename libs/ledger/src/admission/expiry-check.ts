import { readBodyValues } from '#formats'
import { toRfc3339, toUnixMs } from '#live-engine'
import { addMilliseconds, buildRoomTimeline, earlySeatToleranceMs, getRoomIdOfStream, isFact, isPlausibleTime, summarizeFact } from '#room'
import type { EventLog } from '#store'
import { HoldMatcher } from '../legal-holds/hold-matcher.js'
import { getRetentionCutoff } from '../retention/expired-data.js'
import { RetentionCutoffTracker } from '../retention/retention-cutoff.js'
import type { RoomLedger } from '../rooms/room-ledger.js'
import { readRoomAndTime } from '../stored-events/callback-body.js'
import { isAccountOrItsBot, listNamedAccounts } from '../stored-events/named-accounts.js'
import { getCallbackEvidence } from '../stored-events/stored-callback.js'
import { isDefaultScopeConfirmed } from '../retention/default-scope.js'
import { isStoredCallbackStream } from '../common/streams.js'
import { summarizeCandidate, type Candidate } from './candidate.js'

export interface RetentionPolicy {
  /** 0 if data is kept forever. */
  readonly days: number
  readonly scope: 'rooms' | 'all'
  /** True if `RETENTION_SCOPE` is not set. */
  readonly usesDefaultScope?: boolean
}

interface ExpiryCheckDeps {
  readonly store: EventLog
  readonly ledger: RoomLedger
  readonly now: () => string
}

/** Recognizes callbacks from a period that retention has emptied. It reads nothing for a callback within the retention period. */
export class ExpiryCheck {
  readonly #deps: ExpiryCheckDeps
  readonly #policy: RetentionPolicy
  readonly #emptiedBefore: RetentionCutoffTracker

  constructor(deps: ExpiryCheckDeps, policy: RetentionPolicy) {
    this.#deps = deps
    this.#policy = policy
    this.#emptiedBefore = new RetentionCutoffTracker(deps.store, policy.days)
  }

  /** @param candidates Callbacks of one stream. */
  async findExpired(candidates: readonly Candidate[]): Promise<readonly Candidate[]> {
    const old = await this.#selectOld(candidates)
    if (old.length === 0) {
      return old
    }
    const roomId = getRoomIdOfStream(old[0]!.stream)
    const expired = roomId === undefined ? old : await this.#selectWithoutLife(roomId, old, candidates)
    if (expired.length === 0) {
      return expired
    }
    const holdMatcher = await HoldMatcher.load(this.#deps.store)
    if (roomId === undefined) {
      const holdIds = await Array.fromAsync(expired, (candidate) => holdMatcher.findForEvent(toUnstoredEvent(candidate)))
      return expired.filter((_, index) => holdIds[index]!.length === 0)
    }
    const names = candidates.map(toUnstoredEvent).flatMap(listNamedAccounts)
    const namesHeldAccount = holdMatcher.holds.some(({ account }) => account && names.some((name) => isAccountOrItsBot(name, account)))
    return namesHeldAccount || (await holdMatcher.findForRoom(roomId)).length > 0 ? [] : expired
  }

  async #selectOld(candidates: readonly Candidate[]): Promise<readonly Candidate[]> {
    const cutoff = getRetentionCutoff(this.#deps.now(), this.#policy.days)
    const old = candidates.filter((candidate) => getTime(candidate) < cutoff)
    if (old.length === 0 || (isStoredCallbackStream(old[0]!.stream) && !(await this.#coversStoredCallbacks()))) {
      return []
    }
    await this.#emptiedBefore.refresh()
    return old.filter((candidate) => getTime(candidate) < (this.#emptiedBefore.latest ?? ''))
  }

  /** Until the default scope is confirmed, retention keeps the stored callbacks, so an old one has not expired. */
  async #coversStoredCallbacks(): Promise<boolean> {
    const { scope, usesDefaultScope } = this.#policy
    return scope === 'all' && (!usesDefaultScope || (await isDefaultScopeConfirmed(this.#deps.store)))
  }

  /** Retention empties a room's oldest lives first, so only a callback from before the first remaining life can have expired. */
  async #selectWithoutLife(roomId: string, old: readonly Candidate[], candidates: readonly Candidate[]): Promise<readonly Candidate[]> {
    const { ledger } = this.#deps
    const { life, firstRevision } = await ledger.loadCurrent(roomId)
    // A long room expires in several steps, oldest events first.
    const isHalfEmptied = firstRevision > 0 && life?.status === 'destroyed' && life.updatedAt < this.#emptiedBefore.latest!
    if (isHalfEmptied) {
      return old
    }
    if (old.every((candidate) => life?.createdAt && life.createdAt <= getTime(candidate))) {
      return []
    }
    const { facts, emptied } = await ledger.load(roomId)
    const storedIds = new Set(facts.map(({ id }) => id))
    const oldIds = new Set(old.map(({ id }) => id).filter((id) => !storedIds.has(id)))
    const newFacts = candidates.filter(({ id, type }) => isFact({ type }) && !storedIds.has(id))
    const timeline = buildRoomTimeline([...facts.map(summarizeFact), ...newFacts.map(summarizeCandidate)], (fact) => fact, emptied)
    const remaining = timeline.filter(({ fact, afterDestroy }) => !oldIds.has(fact.eventId) && !afterDestroy && fact.exists !== false)
    const start = timeline.find((entry) => entry.life === remaining[0]?.life)
    if (!start) {
      return old
    }
    // If the life's create is missing, a reconciliation check may still know when the life began.
    const createOrCheck = remaining.find((entry) => entry.life === start.life && ['RoomCreated', 'RoomObserved'].includes(entry.fact.type))
    const check = facts.find(({ id, type }) => id === createOrCheck?.fact.eventId && type === 'RoomObserved')
    const createdAt = check && (await ledger.readCreateTime(roomId, check.revision))
    // A callback from before that time shows that the check saw a later life.
    if (createdAt && (createOrCheck === remaining[0] || createdAt <= remaining[0]!.at)) {
      return old.filter((candidate) => getTime(candidate) < addMilliseconds(createdAt, -earlySeatToleranceMs))
    }
    // Seat and presence events are not in the timeline. If the start of the life is unknown, any of them may belong to it.
    const onAirFrom = start.fact.type === 'RoomCreated' ? addMilliseconds(start.at, -earlySeatToleranceMs) : ''
    return old.filter((candidate) => getTime(candidate) < (isFact(candidate) ? start.fact.occurredAt : onAirFrom))
  }
}

/** A kept or quarantined callback is stored under its time of receipt, which differs for a duplicate, so prefer the time in its body. */
const getTime = (candidate: Candidate): string => {
  const occurredAt = String(candidate.metadata['occurredAt'])
  if (!isStoredCallbackStream(candidate.stream)) {
    return occurredAt
  }
  const { eventTime } = readRoomAndTime(readBodyValues(getCallbackEvidence(candidate)!.body))
  const claimedAt = toRfc3339(toUnixMs(eventTime) ?? 0)
  return isPlausibleTime(claimedAt, occurredAt) ? claimedAt : occurredAt
}

const toUnstoredEvent = (candidate: Candidate) => ({ ...candidate, revision: -1, position: -1n })
