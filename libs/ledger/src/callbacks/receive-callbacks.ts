import { randomUUID } from 'node:crypto'
import { createKeyedBatcher, forEachConcurrent } from '#async'
import { createDeduplicatingAppender, chunkForAppend, StreamAccessDeniedError, StreamDeleted, type EventStore } from '#store'
import type { CallbackRoomEvent, ParsedCallback, RawCallback } from '#live-engine'
import {
  decideVendorEvents,
  getRequestedFields,
  isBeforeHook,
  isRemovedByRetention,
  needsReconciliation,
  maxVendorClockLeadMs,
  needsRepeatReconciliation,
  toRoomStreamName,
  type RoomState,
} from '#room'
import type { CallbackExtension } from '../extensions.js'
import type { RoomLedger } from '../room-ledger.js'
import { createErasedCallbackFinder } from './erased-callbacks.js'
import { isPassthroughCallback, toRawCallbackEvent, getRawCallbackStreamName, type BeforeHookDetails } from './raw-callback.js'
import type { CallbackReceipt, ImportReceipt } from './receipt.js'
import { retryIfDenied } from './retry-if-denied.js'

/**
 * A callback as it was received. The `BeforeHookDetails` fields apply only to before-hooks (callbacks that precede an action). Their
 * `occurrence` field tells a repeated delivery from a new callback with the same content. Without it, every delivery is recorded.
 */
export type IncomingCallback = RawCallback & BeforeHookDetails

export interface CallbackReceiverDeps {
  readonly ledger: RoomLedger
  /** Schedules a reconciliation check. Called when the room's state is uncertain after a callback. */
  readonly scheduleReconcile: (roomId: string) => void
  readonly store: EventStore
  /** Returns the current time in RFC 3339 format. It never goes backward within a process. */
  readonly now: () => string
  readonly sdkAppId: number
  /** Parses a vendor callback, with `now` as its default receipt time. */
  readonly read: (incoming: RawCallback, now: string) => ParsedCallback
  readonly extension?: CallbackExtension | undefined
  /** Finds duplicates of events that EventStoreDB hides, as in a truncated stream. If omitted, only the visible events are checked. */
  readonly hiddenEvents?: HiddenEventLookup | undefined
  /** Called after a callback was quarantined because an ACL protects the room's stream. */
  readonly onAccessDenied?: (stream: string) => void
}

/** Looks up events that are no longer readable in a room's stream, for example because the stream was deleted or truncated. */
export interface HiddenEventLookup {
  /** Returns true if the stream may have hidden events. This function is called for every callback, so it must be fast. */
  readonly isRestricted: (stream: string) => boolean
  /** Returns the subset of the given event IDs that have ever been recorded. */
  readonly findRecorded: (eventIds: readonly string[]) => Promise<ReadonlySet<string>>
}

/**
 * Processes authenticated callbacks by parsing them, deciding which events to store, and appending those events. The methods resolve once
 * the events are durable.
 */
export const createCallbackReceiver = (deps: CallbackReceiverDeps) => {
  const appendOnce = createDeduplicatingAppender(deps.store)
  const findErased = createErasedCallbackFinder(deps.store)
  const parse = (incoming: IncomingCallback): ParsedCallback & BeforeHookDetails => {
    const callback = deps.read(incoming, deps.now())
    if (!isPassthroughCallback(callback) || !isBeforeHook(incoming.command, callback.callback.body)) {
      return callback
    }
    return { ...callback, occurrence: incoming.occurrence ?? randomUUID(), response: incoming.response }
  }

  /** Records callbacks that belong to one stream, in order. */
  const record = async (callbacks: readonly ParsedCallback[]): Promise<readonly CallbackReceipt[]> => {
    const facts = callbacks.flatMap((callback) => (callback.kind === 'fact' ? [callback.fact] : []))
    if (facts.length > 0) {
      return retryIfDenied(() => recordFacts(deps, facts)).catch(async (error: unknown) => {
        // The vendor may not retry, so quarantine the callback. An administrator can replay it after correcting the stream's ACL.
        if (error instanceof StreamAccessDeniedError) {
          const receipts = await quarantine(facts, "the event store denies access to the room's stream")
          deps.onAccessDenied?.(error.deniedStream)
          return receipts
        }
        if (!(error instanceof StreamDeleted)) {
          throw error
        }
        return quarantine(facts, "the record of the room was deleted at the event store, which takes nothing under that room's id any more")
      })
    }
    const events = callbacks.flatMap((callback) => (isPassthroughCallback(callback) ? [toRawCallbackEvent(deps, callback)] : []))
    if (events.length > 0) {
      await appendOnce(streamOf(callbacks[0]!), events)
    }
    return callbacks.map(toReceipt)
  }

  /** Quarantines the callbacks whose events cannot be appended to the room's stream. */
  const quarantine = async (facts: readonly CallbackRoomEvent[], why: string): Promise<readonly CallbackReceipt[]> => {
    for (const { callback } of facts) {
      const unrecognized = { kind: 'unrecognised', command: callback.command, why, callback } as const
      await appendOnce(getRawCallbackStreamName(unrecognized), [toRawCallbackEvent(deps, unrecognized)])
    }
    return facts.map(() => ({ kind: 'quarantined', why }))
  }

  const recordAll = async (_stream: string, callbacks: readonly ParsedCallback[]): Promise<readonly CallbackReceipt[]> => {
    const receipts: CallbackReceipt[] = []
    for (const chunk of chunkForAppend(callbacks, sizeOf)) {
      receipts.push(...(await record(chunk)))
    }
    return receipts
  }
  const recordBatched = createKeyedBatcher(recordAll)

  return {
    /** @throws StoreUnavailableError if the store failed. The callback may or may not have been recorded, so it should be sent again. */
    receive: async (incoming: IncomingCallback): Promise<CallbackReceipt> => {
      const callback = parse(incoming)
      const receipt = await recordBatched(streamOf(callback), callback)
      return deps.extension ? deps.extension.afterReceive({ callback, receipt }) : receipt
    },

    /**
     * Stores a batch of past callbacks, except those that have been erased. Callbacks for the same room are stored in order, several per
     * append. Different rooms are processed concurrently.
     * @returns a receipt for each callback, once all of them are durable
     */
    receiveAll: async (incomingCallbacks: readonly IncomingCallback[]): Promise<readonly ImportReceipt[]> => {
      const callbacks = incomingCallbacks.map(parse)
      const erasedCallbacks = await findErased(callbacks)
      const receipts = new Map<ParsedCallback, CallbackReceipt>()
      const newCallbacks = callbacks.filter((callback) => !erasedCallbacks.has(callback))
      await forEachConcurrent([...Map.groupBy(newCallbacks, streamOf)], async ([stream, streamCallbacks]) => {
        for (const [index, receipt] of (await recordAll(stream, streamCallbacks)).entries()) {
          receipts.set(streamCallbacks[index]!, receipt)
        }
      })
      const finalReceipts = await deps.extension?.afterImport(
        newCallbacks.map((callback) => ({ callback, receipt: receipts.get(callback)! })),
      )
      for (const [index, receipt] of finalReceipts?.entries() ?? []) {
        receipts.set(newCallbacks[index]!, receipt)
      }
      return callbacks.map((callback) => receipts.get(callback) ?? { kind: 'erased' })
    },
  }
}
export type CallbackReceiver = ReturnType<typeof createCallbackReceiver>

/** Stores the events for one room's callbacks in order, in a single append. Returns one receipt per callback. */
const recordFacts = async (
  deps: CallbackReceiverDeps,
  facts: readonly CallbackRoomEvent[],
  recordedIds?: ReadonlySet<string>,
): Promise<readonly CallbackReceipt[]> => {
  const { ledger, store, scheduleReconcile, hiddenEvents } = deps
  const { roomId } = facts[0]!.fact.data
  const mayHideEvents = ({ firstRevision }: RoomState): boolean =>
    hiddenEvents !== undefined && (firstRevision > 0 || hiddenEvents.isRestricted(toRoomStreamName(roomId)))
  let duplicates: ReadonlySet<CallbackRoomEvent> = new Set()
  const {
    result: eventsByFact,
    state,
    appended,
    position,
  } = await ledger.record(
    roomId,
    (current) => {
      // The room's state omits deleted and truncated events, so it cannot be used to detect a duplicate of one. Look up the event IDs
      // before writing anything.
      if (!recordedIds && mayHideEvents(current)) {
        return { events: [], result: undefined }
      }
      const newFacts = facts.filter((fact) => !duplicates.has(fact) && !recordedIds?.has(fact.id))
      const events = decideVendorEvents(current, newFacts)
      return { events: events.flat(), result: new Map(newFacts.map((fact, index) => [fact, events[index]!])) }
    },
    {
      // There is no need to check which instance wrote the event, because it is stored only once either way.
      verifyAuthor: false,
      // A newly created room usually has no stream yet.
      isNew: facts[0]!.fact.type === 'RoomCreated',
      mayGuess: true,
      beforeFullLoad: async () => {
        duplicates = await findRecentDuplicates(store, toRoomStreamName(roomId), facts)
        return duplicates.size > 0
      },
    },
  )
  if (!eventsByFact) {
    return recordFacts(deps, facts, await hiddenEvents!.findRecorded(facts.map(({ id }) => id)))
  }
  if (appended.length > 0 && needsCheck(state, appended)) {
    scheduleReconcile(roomId)
  }
  return facts.map((fact) => {
    const written = eventsByFact.get(fact)?.find(({ id }) => appended.includes(id))
    if (!written) {
      return { kind: isRemovedByRetention(state, fact.occurredAt) ? 'ignored' : 'duplicate' }
    }
    const { operationId, occurredAt, timeSource } = written.metadata
    return { kind: 'recorded', position, operationId, ...(timeSource !== 'received' && { occurredAt }) }
  })
}

/** The maximum number of recent events to search for duplicates. */
const maxReadBack = 2000

/** Finds the duplicates that can be detected without loading the room's full history. */
const findRecentDuplicates = async (
  store: EventStore,
  stream: string,
  facts: readonly CallbackRoomEvent[],
): Promise<ReadonlySet<CallbackRoomEvent>> => {
  const { hasEvent } = store
  if (hasEvent) {
    return new Set(facts.filter(({ id }) => hasEvent(stream, id)))
  }
  // An event cannot have been stored much earlier than it occurred, so stop searching backward at the earliest `occurredAt`, minus an
  // allowance for clock skew.
  const since = Math.min(...facts.map(({ occurredAt }) => Date.parse(occurredAt))) - maxVendorClockLeadMs
  const missing = new Set(facts.map(({ id }) => id))
  for await (const { id, metadata, foreign } of store.readStream(stream, { direction: 'backwards', limit: maxReadBack })) {
    if (foreign !== undefined) {
      continue
    }
    missing.delete(id)
    if (missing.size === 0 || Date.parse(String(metadata['recordedAt'])) < since) {
      break
    }
  }
  return new Set(facts.filter(({ id }) => !missing.has(id)))
}

const needsCheck = (state: RoomState, appended: readonly string[]): boolean =>
  needsReconciliation(state) ||
  hasUnconfirmedCreateFields(state, appended) ||
  (state.facts.some(({ type }) => type === 'RoomObserved') && appended.some((id) => needsRepeatReconciliation(state, id)))

/**
 * Returns true if a callback has just confirmed a room's creation but omitted some of the requested fields. For example, the creation
 * callback never includes `activityStatus`.
 */
const hasUnconfirmedCreateFields = ({ operations }: RoomState, appended: readonly string[]): boolean =>
  operations.some(
    (operation) =>
      operation.kind === 'create-room' &&
      appended.includes(operation.confirmation?.eventId ?? '') &&
      getRequestedFields(operation).some((field) => !operation.seen.includes(field)),
  )

/** Returns the stream that a callback is recorded in, or an empty string if it is not recorded. */
const streamOf = (callback: ParsedCallback): string => {
  if (callback.kind === 'fact') {
    return toRoomStreamName(callback.fact.fact.data.roomId)
  }
  return isPassthroughCallback(callback) ? getRawCallbackStreamName(callback) : ''
}

/** Returns the number of characters in the callback's stored body and request. */
const sizeOf = (callback: ParsedCallback): number => {
  if (callback.kind !== 'fact' && !isPassthroughCallback(callback)) {
    return 0
  }
  const evidence = callback.kind === 'fact' ? callback.fact.callback : callback.callback
  return evidence.body.length + (evidence.request ? JSON.stringify(evidence.request).length : 0)
}

const toReceipt = (callback: ParsedCallback): CallbackReceipt => {
  switch (callback.kind) {
    case 'unrecognised':
      return { kind: 'quarantined', why: callback.why }
    case 'refused':
      return callback
    default:
      return { kind: callback.kind === 'kept' ? 'kept' : 'ignored' }
  }
}
