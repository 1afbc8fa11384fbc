import { BACKWARDS, END, FORWARDS, START, type ReadRevision, type ResolvedEvent, type StreamDeletedError } from '@eventstore/db-client'
import type { ReadAllOptions, ReadStreamOptions, RecordedEvent } from '#store'
import { createCategoryReader } from './categories.js'
import type { EsdbConnection } from '../client/connection.js'
import { iterateStreamingCall, type CancelableCall } from '../client/iterate-call.js'
import { classifyClientError } from '../client/client-errors.js'
import { readLogFiltered } from './filtered-read.js'
import { readLogRange } from './read-range.js'
import { isTombstone, isSystemStream, parseMetadataStream, toRecordedEvent } from './recorded-event.js'
import { createStoreClosedError, createRetryPolicy } from '../client/retry.js'
import { createScanTimeout } from './scan-timeout.js'

/** If the server sends nothing for this long, the read is canceled and resumed from its last event. */
const idleTimeoutMs = 5_000

/** A stream was permanently deleted, or its settings changed. */
export interface StreamChange {
  readonly kind: 'deleted' | 'reconfigured'
  readonly stream: string
  /** The position of the tombstone or the metadata event, if it was read from the log. */
  readonly position?: bigint | undefined
  /** The data of the metadata event. */
  readonly settings?: unknown
}

interface ResumableRead {
  /** The name of the stream to read. Absent when reading the whole log. */
  readonly stream?: string
  /** Starts a read from the caller's current position. */
  readonly startCall: () => CancelableCall
  /** Returns true if there is nothing left to request. */
  readonly isDone: () => boolean
  readonly onChange: (change: StreamChange) => void
  /** Returns false for an event that was already yielded. */
  readonly isNew?: (event: RecordedEvent) => boolean
}

/**
 * Creates a reader that resumes after the last received event when the connection fails. A read gives up after `retryForMs` without
 * progress.
 */
export const createEsdbReader = (connection: EsdbConnection, retryForMs: number) => {
  const { closing } = connection
  const deletedStreams = new Set<string>()
  let newestRead: RecordedEvent | undefined
  const trackNewest = (event: RecordedEvent | undefined): void => {
    if (event && event.position > (newestRead?.position ?? -1n)) {
      newestRead = event
    }
  }

  async function* readWithResume({
    stream,
    startCall,
    isDone,
    onChange,
    isNew = () => true,
  }: ResumableRead): AsyncGenerator<RecordedEvent> {
    const retryPolicy = createRetryPolicy(connection, retryForMs)
    const scan = stream === undefined ? createScanTimeout(connection, idleTimeoutMs) : undefined
    while (!isDone()) {
      try {
        await connection.guard.verify()
        for await (const resolved of scan?.iterate(startCall) ?? iterateStreamingCall<ResolvedEvent>(startCall, closing, idleTimeoutMs)) {
          const event = toRecordedEvent(resolved)
          const change = event ? undefined : toStreamChange(resolved)
          if (change) {
            onChange(change)
          }
          if (event && isNew(event)) {
            retryPolicy.recordProgress()
            trackNewest(event)
            yield event
          }
        }
        if (closing.aborted) {
          throw createStoreClosedError()
        }
        return
      } catch (error) {
        if (classifyClientError(error) === 'deleted') {
          onChange({ kind: 'deleted', stream: (error as StreamDeletedError).streamName })
          return
        }
        if (!scan?.extendAfter(error)) {
          await retryPolicy.waitOrThrow(error, stream)
        }
      }
    }
  }

  async function* readStream(name: string, { direction = 'forwards', from, limit }: ReadStreamOptions): AsyncGenerator<RecordedEvent> {
    const isForward = direction === 'forwards'
    let nextRevision = from ?? (isForward ? 0 : undefined)
    let remaining = limit ?? Number.MAX_SAFE_INTEGER
    const startCall = (): CancelableCall =>
      connection.readStream(name, {
        direction: isForward ? FORWARDS : BACKWARDS,
        fromRevision: toReadRevision(nextRevision, isForward),
        maxCount: remaining,
      })
    const isDone = (): boolean => isSystemStream(name) || remaining <= 0 || (nextRevision !== undefined && nextRevision < 0)
    // Concurrent reads share the mark, so only the server's response removes it. A restore of the server can bring a deleted stream back.
    let isMarkInDoubt = deletedStreams.has(name) && !isDone()
    const removeDoubtfulMark = (): void => void (isMarkInDoubt && deletedStreams.delete(name))
    const onChange = ({ stream }: StreamChange): void => {
      isMarkInDoubt = false
      deletedStreams.add(stream)
    }
    for await (const event of readWithResume({ stream: name, startCall, isDone, onChange })) {
      removeDoubtfulMark()
      nextRevision = event.revision + (isForward ? 1 : -1)
      remaining -= 1
      yield event
    }
    removeDoubtfulMark()
  }

  /**
   * Reads the log forward, and resumes after a connection failure.
   *
   * @param endPosition The last position to return. If omitted, the read continues until the server ends it.
   * @param onStreamChange Receives each tombstone and metadata event. Metadata streams are read only if a prefix selects them.
   */
  async function* readLog(
    { after = -1n, prefixes, limit = Number.MAX_SAFE_INTEGER }: ReadAllOptions,
    endPosition?: bigint,
    onStreamChange?: (change: StreamChange) => void,
  ): AsyncGenerator<RecordedEvent> {
    let position = after
    let remaining = limit
    const startCall = (): CancelableCall =>
      readLogFiltered(connection, {
        direction: 'forwards',
        from: position >= 0n ? position : undefined,
        // Request one extra event, because the server also returns the event at `position`.
        limit: Math.min(remaining + 1, Number.MAX_SAFE_INTEGER),
        prefixes,
      })
    const isDone = (): boolean => prefixes?.length === 0 || remaining <= 0 || (endPosition !== undefined && position >= endPosition)
    // The server counts tombstones and metadata events toward the limit. If a read includes any of them, another read may be needed.
    let mayHaveMore = true
    const onChange = (change: StreamChange): void => {
      onStreamChange?.(change)
      if (change.position !== undefined && change.position > position) {
        position = change.position
        mayHaveMore = true
      }
    }
    while (mayHaveMore) {
      mayHaveMore = false
      for await (const event of readWithResume({ startCall, isDone, onChange, isNew: (event) => event.position > position })) {
        if (endPosition !== undefined && event.position > endPosition) {
          return
        }
        position = event.position
        remaining -= 1
        yield event
        if (remaining === 0) {
          return
        }
      }
    }
  }

  /** Scans the log backward for the newest event that matches `prefixes`. By default, all streams except system streams match. */
  const scanForLastEvent = async (prefixes?: readonly string[]): Promise<RecordedEvent | undefined> => {
    if (prefixes?.length === 0) {
      return undefined
    }
    const [last] = await readLogRange(connection, { retryForMs, idleTimeoutMs }, { direction: 'backwards', limit: 1, prefixes })
    trackNewest(last)
    return last
  }
  const head = async (): Promise<bigint> => (await scanForLastEvent())?.position ?? -1n

  const categoryReader = createCategoryReader(connection, retryForMs)
  /**
   * Finds the newest matching event. Uses the category streams if every prefix names a whole category, such as `room-`. Otherwise, scans
   * the log backward.
   */
  const last = async (prefixes: readonly string[]): Promise<RecordedEvent | undefined> => {
    const categories = prefixes.map((prefix) => /^([^$-][^-]*)-$/.exec(prefix)?.[1])
    const hasOnlyCategories = categories.length > 0 && categories.every((category) => category !== undefined)
    const event = hasOnlyCategories ? await categoryReader.last(categories) : 'unknown'
    return event === 'unknown' ? scanForLastEvent(prefixes) : event
  }

  return {
    stream: readStream,
    log: readLog,
    head,
    headEvent: () => scanForLastEvent(),
    last,
    /** Returns the event with the highest position that this reader has read. */
    getNewestRead: () => newestRead,
    forgetNewestRead: (): void => {
      newestRead = undefined
    },
    isDeleted: (name: string) => deletedStreams.has(name),
  }
}
export type EsdbReader = ReturnType<typeof createEsdbReader>

const toStreamChange = (resolved: ResolvedEvent): StreamChange | undefined => {
  if (!resolved.event) {
    return undefined
  }
  const { streamId, position, data } = resolved.event
  if (isTombstone(resolved)) {
    return { kind: 'deleted', stream: streamId, position: position?.commit }
  }
  const stream = parseMetadataStream(streamId)
  return stream === undefined ? undefined : { kind: 'reconfigured', stream, position: position?.commit, settings: data }
}

const toReadRevision = (revision: number | undefined, isForward: boolean): ReadRevision => {
  if (revision === undefined) {
    return END
  }
  return revision === 0 && isForward ? START : BigInt(revision)
}
