import { readBodyValues } from '#formats'
import { importedCallbackSource, toRfc3339, toUnixMs } from '#live-engine'
import { buildRoomTimeline, isFact, matchesErasedText, matchesErasedValue, noCallbackTime, summarizeFact, toRoomStreamName } from '#room'
import { readFirstOwnEvent, type EventStore } from '#store'
import { containsAccount } from '../stored-events/replace-word.js'
import type { RoomLedger } from '../rooms/room-ledger.js'
import { readRoomAndTime } from '../stored-events/callback-body.js'
import { getCallbackEvidence } from '../stored-events/stored-callback.js'
import { summarizeCandidate, type Candidate, type Exclusion } from './candidate.js'
import { toRemainder, type CallbackRemainder, type ErasedEventQuery, type ErasedEvents } from './erased-event-finder.js'
import type { ErasureBounds } from './erasure-tracker.js'

interface DuplicateSearch {
  readonly store: EventStore
  readonly ledger: RoomLedger
  readonly find: (query: ErasedEventQuery) => Promise<ErasedEvents>
  readonly startPositions: ErasureBounds['startPositions']
  readonly confirmMatch?: MatchConfirmer | undefined
}

/** Is shown each callback that fits an erased one. If it returns false, the two are not the same. */
export type MatchConfirmer = (erased: CallbackRemainder, callback: CallbackRemainder) => boolean

type CallbackIdentity = CallbackRemainder & { readonly time: string }

/** Finds the candidates that repeat an erased callback, or one that a running erasure may be about to rewrite. */
export const findRepeatedCallbacks = async (
  search: DuplicateSearch,
  candidates: readonly Candidate[],
): Promise<ReadonlyMap<Candidate, Exclusion>> => {
  const identities = candidates.map(listIdentities)
  const query = {
    times: [...new Set(identities.flat().map(({ time }) => time))],
    eventIds: candidates.flatMap(({ id, otherIds }) => [id, ...otherIds]),
    areTimesPlausible: candidates.every(({ metadata }) => metadata['claimedAt'] === undefined),
  }
  const { erased, recordedIds } = await search.find(query)
  const repeated = new Map<Candidate, Exclusion>()
  const admittedCreates: Candidate[] = []
  const isErased = async (identity: CallbackIdentity): Promise<boolean> => {
    for (const remainder of erased.listAt(identity.time).filter((each) => matchesRemainder(each, identity))) {
      const isSameRoom = remainder.roomId === identity.roomId || !(await isAnotherRoom(search, remainder.roomId, identity, admittedCreates))
      if (isSameRoom && search.confirmMatch?.(remainder, identity) !== false) {
        return true
      }
    }
    return false
  }
  for (const [index, candidate] of candidates.entries()) {
    if (recordedIds.has(candidate.id)) {
      repeated.set(candidate, 'duplicate')
    } else if ((await Array.fromAsync(identities[index]!, isErased)).includes(true)) {
      repeated.set(candidate, 'erased')
    } else if (candidate.type === 'RoomCreated') {
      admittedCreates.push(candidate)
    }
  }
  return repeated
}

/**
 * Lists each form in which the ledger may have stored a callback. A valid callback can be in quarantine too, because its stream was
 * deleted or protected, or because the release that received it could not parse it.
 */
const listIdentities = (candidate: Candidate): readonly CallbackIdentity[] => {
  const { data, metadata } = candidate
  const identities: CallbackIdentity[] = []
  if ('roomId' in data) {
    identities.push({ ...toRemainder(candidate), time: String(metadata['claimedAt'] ?? metadata['occurredAt']) })
  }
  const callback = getCallbackEvidence(candidate)
  if (callback) {
    const { roomId = '', eventTime } = readRoomAndTime(readBodyValues(callback.body))
    // A live callback without a time cannot be told from a new one.
    const mayLackTime = callback.receivedFrom === importedCallbackSource && !isFact(candidate)
    const time = eventTime ?? callback.receivedAt ?? (mayLackTime ? noCallbackTime : undefined)
    if (time !== undefined) {
      identities.push({ command: String(data['command'] ?? callback.command), roomId, time })
    }
  }
  return identities
}

const matchesRemainder = (erased: CallbackRemainder, callback: CallbackRemainder): boolean => {
  if (erased.command !== callback.command || !matchesErasedText(erased.roomId, callback.roomId)) {
    return false
  }
  if (!erased.data || !callback.data) {
    return true
  }
  // A presence event has only the participants among the callback's accounts.
  const { accounts = [], ...data } = erased.data
  const reportedAccounts = (callback.data['accounts'] ?? []) as readonly string[]
  const isNamedAfterOwner = ({ roomId, data: { owner } = {} }: CallbackRemainder): boolean =>
    typeof owner === 'string' && containsAccount(roomId, owner)
  return (
    matchesErasedValue(data, callback.data) &&
    matchesErasedValue(erased.actor, callback.actor) &&
    (accounts as readonly string[]).every((account) => reportedAccounts.some((reported) => matchesErasedText(account, reported))) &&
    (isNamedAfterOwner(callback) || !isNamedAfterOwner(erased))
  )
}

/** True if the callback's room cannot be the one that an erasure renamed, although its ID fits, as `live_ben` fits `live_erased:7`. */
const isAnotherRoom = async (
  { store, ledger, startPositions }: DuplicateSearch,
  renamedRoomId: string,
  { roomId, time }: CallbackIdentity,
  admittedCreates: readonly Candidate[],
): Promise<boolean> => {
  // The room ID of an erased gift is masked even if that room keeps its name.
  const wasRenamed = (await readFirstOwnEvent(store, toRoomStreamName(renamedRoomId))) !== undefined
  if (!wasRenamed) {
    return false
  }
  const firstEvent = await readFirstOwnEvent(store, toRoomStreamName(roomId))
  // A long room moves to its new name in several steps, oldest events first.
  const isMoving = !store.movesStreamsAtomically && firstEvent !== undefined && firstEvent.revision > 0
  if (isMoving) {
    return false
  }
  const renamedAt = Array.from(renamedRoomId.matchAll(/erased:(\d+)/g), ([, number]) => startPositions.get(Number(number)) ?? -1n)
  const hasKeptItsName = firstEvent && renamedAt.length > 0 && renamedAt.every((position) => firstEvent.position < position)
  if (hasKeptItsName) {
    return true
  }
  const occurredAt = toRfc3339(toUnixMs(time) ?? 0)
  const { facts, emptied } = await ledger.load(roomId)
  const timeline = buildRoomTimeline([...facts.map(summarizeFact), ...admittedCreates.map(summarizeCandidate)], (fact) => fact, emptied)
  const last = timeline.findLast(({ at, afterDestroy, summary }) => at <= occurredAt && !afterDestroy && summary.exists !== false)
  return last !== undefined && (last.summary.type !== 'RoomDestroyed' || last.at === occurredAt)
}
