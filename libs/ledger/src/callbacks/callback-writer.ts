import { hash } from 'node:crypto'
import { createKeyedBatcher } from '#async'
import { memberStateCallbackType, toCanonicalCommand, type ParsedCallback } from '#live-engine'
import { toOnAirStreamName, toRoomStreamName, type CallbackEvidence } from '#room'
import { chunkForAppend, createDeduplicatingAppender, StreamAccessDeniedError, StreamDeleted, type DeduplicatingAppender } from '#store'
import type { EnvelopeContext } from '../envelope.js'
import { appendOnAirEvents, type OnAirAppenderDeps } from '../on-air/append-on-air.js'
import type { ValidOnAirCallback } from '../on-air/on-air-streams.js'
import { quarantinePrefix } from '../streams.js'
import { appendFacts, type FactAppenderDeps } from './append-facts.js'
import { getRawCallbackStreamName, toRawCallbackEvent, type PassthroughCallback } from './raw-callback.js'
import type { CallbackReceipt } from './receipt.js'
import { retryIfDenied } from './retry-if-denied.js'

/** The part of a callback that goes into one stream. */
export type CallbackWrite =
  | Extract<ParsedCallback, { kind: 'fact' }>
  | { readonly kind: 'on-air'; readonly onAir: ValidOnAirCallback }
  | PassthroughCallback

export interface CallbackWriterDeps extends FactAppenderDeps, OnAirAppenderDeps, EnvelopeContext {
  /** Called after a callback was quarantined because an ACL protects its stream. */
  readonly onAccessDenied?: (stream: string) => void
}

/** Takes the callbacks whose own quarantine stream is deleted or protected. */
const fallbackQuarantineStream = `${quarantinePrefix}unwritable`

/** The append path that all callbacks share. It batches them by stream, and quarantines them if that stream cannot be written. */
export class CallbackWriter {
  private readonly appendOnce: DeduplicatingAppender
  /** Does not look for duplicates, which on EventStoreDB requires reading the whole stream. */
  private readonly appendNew: DeduplicatingAppender
  private readonly writeBatched = createKeyedBatcher(async (stream: string, calls: readonly (readonly CallbackWrite[])[]) => {
    const receipts: CallbackReceipt[] = []
    for (const chunk of chunkForAppend(calls.flat(), measureWrite)) {
      receipts.push(...(await this.appendOrQuarantine(stream, chunk)))
    }
    return calls.map(({ length }) => receipts.splice(0, length))
  })

  constructor(private readonly deps: CallbackWriterDeps) {
    this.appendOnce = createDeduplicatingAppender(deps.store)
    this.appendNew = createDeduplicatingAppender(deps.store, { repeats: false })
  }

  /**
   * Appends writes that belong to one stream, in order. Returns a receipt for each.
   * @throws StoreUnavailableError
   */
  write(writes: readonly CallbackWrite[]): Promise<readonly CallbackReceipt[]> {
    return writes[0] ? this.writeBatched(getStreamName(writes[0]), writes) : Promise.resolve([])
  }

  /** Stores a callback in the quarantine instead of its stream, so that an administrator can replay it. */
  quarantine(write: CallbackWrite, why: string): Promise<CallbackReceipt> {
    if (write.kind === 'kept' || write.kind === 'unrecognised') {
      return this.appendToQuarantine({ ...write, kind: 'unrecognised', why })
    }
    const callback = getEvidence(write)
    if (!callback) {
      return this.quarantineWithoutBody(why)
    }
    const command = write.kind === 'fact' ? callback.command : toCanonicalCommand(callback.command)
    return this.appendToQuarantine({ kind: 'unrecognised', command, why, callback })
  }

  /**
   * Quarantines a member callback without its body, because the body may identify a viewer. At most one callback per day is stored for each
   * reason, so a change in the vendor's format is visible but cannot flood the store.
   */
  async quarantineWithoutBody(why: string, receivedFrom = 'unknown'): Promise<CallbackReceipt> {
    const command = memberStateCallbackType
    const callback = { command, receivedFrom, body: '', bodySha256: hash('sha256', '', 'hex') }
    const occurrence = `${this.deps.now().slice(0, 10)} ${why}`
    return { ...(await this.appendToQuarantine({ kind: 'unrecognised', command, why, callback, occurrence })), isBodyOmitted: true }
  }

  private async appendOrQuarantine(stream: string, writes: readonly CallbackWrite[]): Promise<readonly CallbackReceipt[]> {
    try {
      return await retryIfDenied(() => this.append(stream, writes))
    } catch (error) {
      if (!isStreamUnwritable(error)) {
        throw error
      }
      const isDenied = error instanceof StreamAccessDeniedError
      const subject = 'callback' in writes[0]! ? "the callback's stream" : "the room's stream"
      const why = isDenied ? `the event store denies access to ${subject}` : `${subject} was permanently deleted from the event store`
      const receipts = await Array.fromAsync(writes, (write) => this.quarantine(write, why))
      if (isDenied) {
        this.deps.onAccessDenied?.(error.deniedStream)
      }
      return receipts
    }
  }

  /** The writes of one stream all have the same kind. */
  private async append(stream: string, writes: readonly CallbackWrite[]): Promise<readonly CallbackReceipt[]> {
    const facts = writes.filter((write) => write.kind === 'fact').map(({ fact }) => fact)
    if (facts.length > 0) {
      return appendFacts(this.deps, facts)
    }
    const reports = writes.filter((write) => write.kind === 'on-air').map(({ onAir }) => onAir)
    if (reports.length > 0) {
      return appendOnAirEvents(this.deps, reports)
    }
    const callbacks = writes.filter((write) => 'callback' in write)
    const events = callbacks.map((callback) => toRawCallbackEvent(this.deps, callback))
    await (callbacks.every(({ isNew }) => isNew) ? this.appendNew(stream, events) : this.appendOnce(stream, events))
    return callbacks.map(toReceipt)
  }

  private async appendToQuarantine(callback: PassthroughCallback): Promise<CallbackReceipt> {
    const events = [toRawCallbackEvent(this.deps, callback)]
    try {
      await this.appendOnce(getRawCallbackStreamName(callback), events)
    } catch (error) {
      if (!isStreamUnwritable(error)) {
        throw error
      }
      await this.appendOnce(fallbackQuarantineStream, events)
    }
    return toReceipt(callback)
  }
}

export const getStreamName = (write: CallbackWrite): string => {
  switch (write.kind) {
    case 'fact':
      return toRoomStreamName(write.fact.fact.data.roomId)
    case 'on-air':
      return toOnAirStreamName(write.onAir.data.roomId)
    default:
      return getRawCallbackStreamName(write)
  }
}

/** Returns the body and request that are stored with the event. A presence report has none. */
export const getEvidence = (write: CallbackWrite): CallbackEvidence | undefined => {
  switch (write.kind) {
    case 'fact':
      return write.fact.callback
    case 'on-air':
      return write.onAir.type === 'SeatsChanged' ? write.onAir.callback : undefined
    default:
      return write.callback
  }
}

/** Estimates the size of the event, in characters. */
const measureWrite = (write: CallbackWrite): number => {
  if (write.kind !== 'fact') {
    return JSON.stringify(write).length
  }
  const { body, request } = write.fact.callback
  return body.length + (request ? JSON.stringify(request).length : 0)
}

const isStreamUnwritable = (error: unknown): boolean => error instanceof StreamDeleted || error instanceof StreamAccessDeniedError

const toReceipt = (callback: PassthroughCallback): CallbackReceipt =>
  callback.kind === 'kept' ? { kind: 'kept' } : { kind: 'quarantined', why: callback.why }
