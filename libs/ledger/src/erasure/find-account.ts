import { yieldIfBusy } from '#async'
import { getRoomIdOfStream, roomStreamPrefix } from '#room'
import { loadCursorCipher, type EventLog, type RecordedEvent } from '#store'
import { accessLogStream, keptCallbackStreamPrefix, callbackStreams } from '../common/streams.js'
import { getErasureId } from '../rewrite/erasure-recorder.js'
import { hasLegacyCursor } from './legacy-cursors.js'
import { erasableStreamPrefixes, isOwnEvent } from '../stored-events/own-events.js'
import type { ProgressIndex } from './progress-index.js'
import { createCandidateMatcher, derivedIdPattern } from './rules/candidate-events.js'
import { listEventFields } from '../stored-events/event-fields.js'
import { createWordFinder } from '../stored-events/find-word.js'
import { isAccountOrItsBot, listNamedAccounts } from '../stored-events/named-accounts.js'
import { findRequesterName } from '../stored-events/requester-name.js'

export const eventsPerSlice = 10_000
const eventsPerYield = 100
const maxSimilarAccounts = 100

/** What a search of the log has found for an erasure. */
export interface AccountScan {
  /** The streams that may refer to the account, those that the erasure has already rewritten, and all delivery progress streams. */
  readonly streams: Set<string>
  /** The revisions that may refer to the account, in the streams that can be long: those of rooms and of kept callbacks. */
  readonly candidateRevisions: Map<string, number[]>
  /** The event IDs in the streams that can refer to a kept callback. */
  readonly referencedIds: Set<string>
  readonly similarAccounts: Set<string>
  /** The names that were recorded for the person, if the account is the ID or name of someone who signed in. */
  readonly requesterNames: Set<string>
  hasLegacyCursors: boolean
  /** Set if the log was searched once for a list of accounts. Otherwise, the progress streams are read in full. */
  readonly progress?: ProgressIndex
  /** The position of the last event that was scanned. */
  position: bigint
}

export interface ScanSubject {
  readonly account: string
  /** Set once the erasure has begun. */
  readonly erasureId?: string | undefined
}

/**
 * Returns true for a stream that tracks the delivery progress of a feed consumer, webhook, or callback forwarder. These streams refer to
 * other events by ID.
 */
export const isDeliveryProgressStream = (stream: string): boolean => /^(feedConsumer|webhook|forward)-/.test(stream)

/** Returns true for a stream that stores callbacks. An erasure can replace the event IDs in these streams. */
export const isCallbackStream = (stream: string): boolean => callbackStreams.some((prefix) => stream.startsWith(prefix))

/**
 * Sorts streams so that an erasure replaces a room ID or event ID before it updates the references to that ID. For example, `room-r1` comes
 * before `webhook-billing`, which refers to the room's events.
 */
export const sortStreamsForErasure = (streams: Iterable<string>): readonly string[] => {
  const getRank = (stream: string): number => {
    if (isCallbackStream(stream)) {
      return stream.startsWith(roomStreamPrefix) ? 0 : 1
    }
    return isDeliveryProgressStream(stream) ? 3 : 2
  }
  return [...streams].toSorted((a, b) => getRank(a) - getRank(b))
}

export const createEmptyScan = (position = -1n): AccountScan => ({
  streams: new Set(),
  candidateRevisions: new Map(),
  referencedIds: new Set(),
  similarAccounts: new Set(),
  requesterNames: new Set(),
  hasLegacyCursors: false,
  position,
})

const addCandidateRevisions = ({ candidateRevisions }: AccountScan, stream: string, newRevisions: readonly number[]): void => {
  const revisions = candidateRevisions.get(stream) ?? []
  revisions.push(...newRevisions)
  candidateRevisions.set(stream, revisions)
}

/** Adds the result of `scanLogSlice` to the scan that it continues. */
export const addScanSlice = (scan: AccountScan, slice: AccountScan): void => {
  slice.streams.forEach((stream) => scan.streams.add(stream))
  slice.candidateRevisions.forEach((revisions, stream) => addCandidateRevisions(scan, stream, revisions))
  slice.referencedIds.forEach((id) => scan.referencedIds.add(id))
  slice.requesterNames.forEach((name) => scan.requesterNames.add(name))
  for (const account of slice.similarAccounts) {
    if (scan.similarAccounts.size < maxSimilarAccounts) {
      scan.similarAccounts.add(account)
    }
  }
  scan.hasLegacyCursors ||= slice.hasLegacyCursors
  scan.position = slice.position
}

/** Lists the IDs in the event that may be those of kept callbacks. */
export const listReferencedIds = (event: RecordedEvent): readonly string[] => {
  const canReferToKeptCallback = event.foreign === undefined && (event.stream === accessLogStream || event.stream.startsWith('forward-'))
  return canReferToKeptCallback ? listEventFields(event).flatMap(({ value }) => (derivedIdPattern.test(value) ? value : [])) : []
}

/**
 * Creates a function that returns those of the accounts that an event may name. Together with `listReferencedIds`, `hasLegacyCursor`, and
 * `isDeliveryProgressStream`, it must cover every event that `scanEvents` uses.
 */
export const createScanMatcher = (accounts: readonly string[]): ((event: RecordedEvent) => readonly string[]) => {
  const matchAccounts = createCandidateMatcher(accounts)
  return (event) => [...matchAccounts(event), ...accounts.filter((account) => findRequesterName(event, account) !== undefined)]
}

type SliceRequest = ScanSubject & { readonly after: bigint }

interface SliceResult {
  readonly slice: AccountScan
  readonly isLast: boolean
}

/** Searches the next part of the log for an account. The parts are short, so that a shutdown does not wait for the whole search. */
export const scanLogSlice = async (log: EventLog, request: SliceRequest): Promise<SliceResult> => {
  // Stored cursors contain encrypted room IDs, and each thread loads the key for itself.
  await loadCursorCipher(log)
  return scanEvents(log, request, eventsPerSlice)
}

/** Searches up to `limit` events for an account. The cursor cipher must be loaded. */
export const scanEvents = async (log: EventLog, { account, erasureId = '', after }: SliceRequest, limit: number): Promise<SliceResult> => {
  const matchAccounts = createCandidateMatcher([account])
  const findAccount = createWordFinder(account)
  const isSimilar = (name: string): boolean => !isAccountOrItsBot(name, account) && findAccount(name).length > 0
  const slice = createEmptyScan(after)

  const inspect = (event: RecordedEvent): void => {
    const { stream, revision } = event
    listReferencedIds(event).forEach((id) => slice.referencedIds.add(id))
    slice.hasLegacyCursors ||= hasLegacyCursor(event)
    const requesterName = findRequesterName(event, account)
    if (requesterName !== undefined) {
      slice.requesterNames.add(requesterName)
      // Auditors may have searched for the name.
      slice.streams.add(accessLogStream)
    } else if (!isDeliveryProgressStream(stream) && getErasureId(event) !== erasureId && matchAccounts(event).length === 0) {
      return
    }
    slice.streams.add(stream)
    if (stream.startsWith(keptCallbackStreamPrefix) || getRoomIdOfStream(stream) !== undefined) {
      addCandidateRevisions(slice, stream, [revision])
    }
    if (isCallbackStream(stream)) {
      listNamedAccounts(event)
        .filter(isSimilar)
        .forEach((name) => slice.similarAccounts.add(name))
    }
  }

  let count = 0
  for await (const event of log.raw.readAll({ after, prefixes: erasableStreamPrefixes, limit })) {
    if (isOwnEvent(event)) {
      inspect(event)
    }
    slice.position = event.position
    count += 1
    if (count % eventsPerYield === 0) {
      await yieldIfBusy()
    }
  }
  return { slice, isLast: count < limit }
}
