import { randomUUID } from 'node:crypto'
import { createKeyedBatcher, forEachConcurrent } from '#async'
import { createAppendOnce, chunkForAppend, StreamDeleted, type EventStore } from '#store'
import type { CallbackFact, ParsedCallback, RawCallback } from '#live-engine'
import {
  decideFacts,
  getRequestedFields,
  isBeforeHook,
  needsReconciliation,
  maxVendorClockLeadMs,
  needsAnotherCheck,
  toRoomStreamName,
  type RoomState,
} from '#room'
import type { RoomLedger } from '../room-ledger.js'
import { isRawCallback, toRawCallbackEvent, rawCallbackStreamOf, type BeforeHookDetails } from './raw-callback.js'

/**
 * What became of a callback. `refused` = it could not be read as JSON, and nothing of it is kept; `position` is that of the room's
 * last event, `operationId` the operation that the fact answers, `occurredAt` the time that the vendor gave.
 */
export type CallbackReceipt =
  | {
      readonly kind: 'recorded'
      readonly position: string
      readonly operationId?: string | undefined
      readonly occurredAt?: string | undefined
    }
  | { readonly kind: 'duplicate' | 'kept' | 'ignored' }
  | { readonly kind: 'quarantined' | 'refused'; readonly why: string }

/** The details apply only if the callback is a before-hook. Without an `occurrence`, each before-hook is a new event. */
export type IncomingCallback = RawCallback & BeforeHookDetails

export interface CallbackReceiverDeps {
  readonly ledger: RoomLedger
  /** A fact contradicts what the ledger believes: the vendor should be asked. */
  readonly scheduleReconcile: (roomId: string) => void
  readonly store: EventStore
  /** RFC 3339; never falls within one process. */
  readonly now: () => string
  readonly sdkAppId: number
  /** Reads a callback of the vendor that came, or would have come, now. */
  readonly read: (sent: RawCallback, now: string) => ParsedCallback
}

/** The way of callbacks whose senders have been checked: read, decide, append. What it resolves to is on disk. */
export const createCallbackReceiver = (parts: CallbackReceiverDeps) => {
  const appendOnce = createAppendOnce(parts.store)
  const read = (sent: IncomingCallback): ParsedCallback & BeforeHookDetails => {
    const callback = parts.read(sent, parts.now())
    if (!isRawCallback(callback) || !isBeforeHook(sent.command, callback.callback.body)) {
      return callback
    }
    return { ...callback, occurrence: sent.occurrence ?? randomUUID(), response: sent.response }
  }

  /** Records callbacks that belong to one stream, in their order. */
  const record = async (callbacks: readonly ParsedCallback[]): Promise<readonly CallbackReceipt[]> => {
    const facts = callbacks.flatMap((callback) => (callback.kind === 'fact' ? [callback.fact] : []))
    if (facts.length > 0) {
      return recordFacts(parts, facts).catch(async (error: unknown) => {
        if (!(error instanceof StreamDeleted)) {
          throw error
        }
        return quarantine(facts, "the record of the room was deleted at the event store, which takes nothing under that room's id any more")
      })
    }
    const events = callbacks.flatMap((callback) => (isRawCallback(callback) ? [toRawCallbackEvent(parts, callback)] : []))
    if (events.length > 0) {
      await appendOnce(streamOf(callbacks[0]!), events)
    }
    return callbacks.map(toReceipt)
  }

  /** Keeps callbacks whole that cannot be recorded where they belong. */
  const quarantine = async (facts: readonly CallbackFact[], why: string): Promise<readonly CallbackReceipt[]> => {
    for (const { callback } of facts) {
      const aside = { kind: 'unrecognised', command: callback.command, why, callback } as const
      await appendOnce(rawCallbackStreamOf(aside), [toRawCallbackEvent(parts, aside)])
    }
    return facts.map(() => ({ kind: 'quarantined', why }))
  }

  const recordAll = async (_stream: string, callbacks: readonly ParsedCallback[]): Promise<readonly CallbackReceipt[]> => {
    const receipts: CallbackReceipt[] = []
    for (const some of chunkForAppend(callbacks, sizeOf)) {
      receipts.push(...(await record(some)))
    }
    return receipts
  }
  const recordInTurn = createKeyedBatcher(recordAll)

  return {
    /** @throws StoreUnavailable whether it is recorded is then not known: it is to be sent again */
    receive: async (sent: IncomingCallback): Promise<CallbackReceipt> => {
      const callback = read(sent)
      return recordInTurn(streamOf(callback), callback)
    },

    /**
     * The same for many callbacks. Those of one room are recorded in the order in which they are given, several in one append;
     * rooms do not wait for each other.
     * @returns what became of each, when all of them are on disk
     */
    receiveAll: async (all: readonly IncomingCallback[]): Promise<readonly CallbackReceipt[]> => {
      const callbacks = all.map(read)
      const receipts = new Map<ParsedCallback, CallbackReceipt>()
      await forEachConcurrent([...Map.groupBy(callbacks, streamOf)], async ([stream, ofStream]) => {
        for (const [index, receipt] of (await recordAll(stream, ofStream)).entries()) {
          receipts.set(ofStream[index]!, receipt)
        }
      })
      return callbacks.map((callback) => receipts.get(callback)!)
    },
  }
}
export type CallbackReceiver = ReturnType<typeof createCallbackReceiver>

/**
 * Records facts of one room in their order, in one append.
 * @returns what became of each
 */
const recordFacts = async (
  { ledger, store, scheduleReconcile: askAbout }: CallbackReceiverDeps,
  facts: readonly CallbackFact[],
): Promise<readonly CallbackReceipt[]> => {
  const { roomId } = facts[0]!.fact.data
  let repeated: ReadonlySet<CallbackFact> = new Set()
  const {
    result: eventsByFact,
    state,
    appended,
    position,
  } = await ledger.record(
    roomId,
    (before) => {
      const left = facts.filter((fact) => !repeated.has(fact))
      const events = decideFacts(before, left)
      return { events: events.flat(), result: new Map(left.map((fact, index) => [fact, events[index]!])) }
    },
    {
      // It is on disk once, whichever instance was the one to write it.
      verifyAuthor: false,
      // A room that was made has no stream yet, as a rule.
      isNew: facts[0]!.fact.type === 'RoomCreated',
      beforeFullLoad: async () => {
        repeated = await recordedBefore(store, toRoomStreamName(roomId), facts)
        return repeated.size > 0
      },
    },
  )
  if (appended.length > 0 && needsLook(state, appended)) {
    askAbout(roomId)
  }
  return facts.map((fact) => {
    const written = eventsByFact.get(fact)?.find(({ id }) => appended.includes(id))
    if (!written) {
      return { kind: 'duplicate' }
    }
    const { operationId, occurredAt, timeSource } = written.metadata
    return { kind: 'recorded', position, operationId, ...(timeSource !== 'received' && { occurredAt }) }
  })
}

/** Events that are read back to find callbacks that have come before. */
const maxReadBack = 2000

/** Finds the duplicates that can be found without their room's whole past. */
const recordedBefore = async (store: EventStore, stream: string, facts: readonly CallbackFact[]): Promise<ReadonlySet<CallbackFact>> => {
  const { hasEvent: holds } = store
  if (holds) {
    return new Set(facts.filter(({ id }) => holds(stream, id)))
  }
  // None was recorded long before it happened.
  const since = Math.min(...facts.map(({ occurredAt }) => Date.parse(occurredAt))) - maxVendorClockLeadMs
  const missing = new Set(facts.map(({ id }) => id))
  for await (const { id, metadata } of store.readStream(stream, { direction: 'backwards', limit: maxReadBack })) {
    missing.delete(id)
    if (missing.size === 0 || Date.parse(String(metadata['recordedAt'])) < since) {
      break
    }
  }
  return new Set(facts.filter(({ id }) => !missing.has(id)))
}

const needsLook = (state: RoomState, appended: readonly string[]): boolean =>
  needsReconciliation(state) ||
  leftOutOfCreate(state, appended) ||
  (state.facts.some(({ type }) => type === 'RoomObserved') && appended.some((id) => needsAnotherCheck(state, id)))

/** Whether a room was just created as asked, and the callback does not carry all that was asked for: `activityStatus` is in none. */
const leftOutOfCreate = ({ operations }: RoomState, appended: readonly string[]): boolean =>
  operations.some(
    (operation) =>
      operation.kind === 'create-room' &&
      appended.includes(operation.confirmation?.eventId ?? '') &&
      getRequestedFields(operation).some((field) => !operation.seen.includes(field)),
  )

/** Where a callback is recorded; empty for one that is not. */
const streamOf = (callback: ParsedCallback): string => {
  if (callback.kind === 'fact') {
    return toRoomStreamName(callback.fact.fact.data.roomId)
  }
  return isRawCallback(callback) ? rawCallbackStreamOf(callback) : ''
}

/** Characters of what is recorded of it. */
const sizeOf = (callback: ParsedCallback): number => {
  const kept = callback.kind === 'fact' ? callback.fact.callback : isRawCallback(callback) ? callback.callback : undefined
  return kept ? kept.body.length + (kept.request ? JSON.stringify(kept.request).length : 0) : 0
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
