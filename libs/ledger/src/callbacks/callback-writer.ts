import { hash } from 'node:crypto'
import { createKeyedBatcher } from '#async'
import { memberStateCallbackType, toCanonicalCommand, type QuarantineReason } from '#live-engine'
import { chunkForAppend, StreamAccessDeniedError, StreamDeleted } from '#store'
import { Admission, type AdmissionDeps } from '../admission/admission.js'
import type { Exclusion } from '../admission/candidate.js'
import type { MatchConfirmer } from '../admission/erased-duplicates.js'
import type { EnvelopeContext } from '../common/envelope.js'
import { appendOnAirEvents, type OnAirAppenderDeps } from '../on-air/append-on-air.js'
import { quarantinePrefix } from '../common/streams.js'
import { appendFacts, type FactAppenderDeps } from './append-facts.js'
import { createRawCallbackAppender } from './append-raw-callbacks.js'
import { getEvidence, getStreamName, measureWrite, toCandidate, type CallbackWrite } from './callback-write.js'
import { getRawCallbackStreamName, type PassthroughCallback } from './raw-callback.js'
import type { CallbackReceipt } from '../admission/receipt.js'
import { retryIfDenied } from './retry-if-denied.js'

export interface CallbackWriterDeps extends FactAppenderDeps, OnAirAppenderDeps, AdmissionDeps, EnvelopeContext {
  /** Called after a callback was quarantined because an ACL protects its stream. */
  readonly onAccessDenied?: (stream: string) => void
}

/** Takes the callbacks whose own quarantine stream is deleted or protected. */
const fallbackQuarantineStream = `${quarantinePrefix}unwritable`

/** The stream was rewritten between the admission check and the append, so a duplicate could pass both. */
class AdmissionOutdatedError extends Error {}

/**
 * The append path that all callbacks share. It batches them by stream, runs the admission check, and quarantines them if their stream
 * cannot be written.
 */
export class CallbackWriter {
  private readonly admission: Admission
  private readonly appendRaw: ReturnType<typeof createRawCallbackAppender>
  private readonly writeBatched = createKeyedBatcher(async (stream: string, calls: readonly (readonly CallbackWrite[])[]) => {
    const receipts: CallbackReceipt[] = []
    for (const chunk of chunkForAppend(calls.flat(), measureWrite)) {
      receipts.push(...(await this.appendOrQuarantine(stream, chunk)))
    }
    return calls.map(({ length }) => receipts.splice(0, length))
  })

  constructor(private readonly deps: CallbackWriterDeps) {
    this.admission = new Admission(deps)
    this.appendRaw = createRawCallbackAppender(deps)
  }

  /**
   * Appends writes that belong to one stream, in order. Returns a receipt for each.
   * @throws StoreUnavailableError
   */
  write(writes: readonly CallbackWrite[]): Promise<readonly CallbackReceipt[]> {
    return writes[0] ? this.writeBatched(getStreamName(writes[0]), writes) : Promise.resolve([])
  }

  /** Runs the admission check on writes of one stream. Returns the receipts of those that must not be appended. */
  async findExcluded(
    writes: readonly CallbackWrite[],
    confirmMatch?: MatchConfirmer,
  ): Promise<ReadonlyMap<CallbackWrite, CallbackReceipt>> {
    // A line without a body was checked before an import erased it. Now, its alias would match that of any other account.
    const isChecked = (write: CallbackWrite): boolean => write.kind === 'fact' && write.fact.callback.body === ''
    const repeatableWrites = writes.filter((write) => !('isNew' in write && write.isNew) && !isChecked(write))
    const exclusions = await this.admission.check(repeatableWrites, (write) => toCandidate(this.deps, write), confirmMatch)
    return new Map(Array.from(exclusions, ([write, exclusion]) => [write, toExclusionReceipt(write, exclusion)]))
  }

  /** Stores a callback in the quarantine instead of its stream, so that an administrator can replay it. */
  quarantine(write: CallbackWrite, reason: QuarantineReason): Promise<CallbackReceipt> {
    if (write.kind === 'kept' || write.kind === 'unrecognised') {
      return this.appendToQuarantine({ ...write, kind: 'unrecognised', ...reason })
    }
    const callback = getEvidence(write)
    if (!callback) {
      return this.quarantineWithoutBody(reason)
    }
    const command = write.kind === 'fact' ? callback.command : toCanonicalCommand(callback.command)
    return this.appendToQuarantine({ kind: 'unrecognised', command, ...reason, callback })
  }

  /**
   * Quarantines a member callback without its body, because the body may identify a viewer. At most one callback per day is stored for each
   * reason, so a change in the vendor's format is visible but cannot flood the store.
   */
  async quarantineWithoutBody(reason: QuarantineReason, receivedFrom = 'unknown'): Promise<CallbackReceipt> {
    const command = memberStateCallbackType
    const callback = { command, receivedFrom, body: '', bodySha256: hash('sha256', '', 'hex') }
    const occurrence = `${this.deps.now().slice(0, 10)} ${reason.why}`
    return { ...(await this.appendToQuarantine({ kind: 'unrecognised', command, ...reason, callback, occurrence })), isBodyOmitted: true }
  }

  private async appendOrQuarantine(stream: string, writes: readonly CallbackWrite[]): Promise<readonly CallbackReceipt[]> {
    try {
      return await retryIfDenied(() => this.admitAndAppend(stream, writes))
    } catch (error) {
      if (!isStreamUnwritable(error)) {
        throw error
      }
      const isDenied = error instanceof StreamAccessDeniedError
      const subject = 'callback' in writes[0]! ? "the callback's stream" : "the room's stream"
      const reason: QuarantineReason = isDenied
        ? { whyCode: 'access-denied', why: `the event store denies access to ${subject}` }
        : { whyCode: 'stream-deleted', why: `${subject} was permanently deleted from the event store` }
      const receipts = await Array.fromAsync(writes, (write) => this.quarantine(write, reason))
      if (isDenied) {
        this.deps.onAccessDenied?.(error.deniedStream)
      }
      return receipts
    }
  }

  /** One retry is enough. The second check knows about the running erasure, and also finds the events that it has yet to rewrite. */
  private async admitAndAppend(stream: string, writes: readonly CallbackWrite[], isRetry = false): Promise<readonly CallbackReceipt[]> {
    const { invalidation } = this.deps.store
    const { version } = invalidation
    const assertAdmitted = (): void => {
      if (!isRetry && invalidation.isOutdated(version, stream)) {
        throw new AdmissionOutdatedError()
      }
    }
    const excluded = await this.findExcluded(writes)
    const admitted = writes.filter((write) => !excluded.has(write))
    try {
      const receipts = (admitted.length > 0 ? await this.append(stream, admitted, assertAdmitted) : []).values()
      return writes.map((write) => excluded.get(write) ?? receipts.next().value!)
    } catch (error) {
      if (!(error instanceof AdmissionOutdatedError)) {
        throw error
      }
      return this.admitAndAppend(stream, writes, true)
    }
  }

  /** The writes of one stream all have the same kind. */
  private async append(stream: string, writes: readonly CallbackWrite[], assertAdmitted: () => void): Promise<readonly CallbackReceipt[]> {
    const facts = writes.filter((write) => write.kind === 'fact').map(({ fact }) => fact)
    if (facts.length > 0) {
      return appendFacts(this.deps, facts, assertAdmitted)
    }
    const reports = writes.filter((write) => write.kind === 'on-air').map(({ onAir }) => onAir)
    if (reports.length > 0) {
      return appendOnAirEvents(this.deps, reports, assertAdmitted)
    }
    assertAdmitted()
    const callbacks = writes.filter((write) => 'callback' in write)
    await this.appendRaw(stream, callbacks)
    return callbacks.map(toReceipt)
  }

  private async appendToQuarantine(callback: PassthroughCallback): Promise<CallbackReceipt> {
    try {
      await this.appendRaw(getRawCallbackStreamName(callback), [callback])
    } catch (error) {
      if (!isStreamUnwritable(error)) {
        throw error
      }
      await this.appendRaw(fallbackQuarantineStream, [callback])
    }
    return toReceipt(callback)
  }
}

const isStreamUnwritable = (error: unknown): boolean => error instanceof StreamDeleted || error instanceof StreamAccessDeniedError

const toReceipt = (callback: PassthroughCallback): CallbackReceipt =>
  callback.kind === 'kept' ? { kind: 'kept' } : { kind: 'quarantined', why: callback.why }

const toExclusionReceipt = (write: CallbackWrite, exclusion: Exclusion): CallbackReceipt => {
  if (exclusion !== 'duplicate') {
    return { kind: exclusion === 'erased' ? 'duplicate' : 'ignored', cause: exclusion }
  }
  return 'callback' in write ? toReceipt(write) : { kind: 'duplicate' }
}
