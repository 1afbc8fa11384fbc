import { BACKWARDS, END, FORWARDS, START, type ResolvedEvent, type StreamDeletedError } from '@eventstore/db-client'
import type { ReadAllOptions, ReadStreamOptions, RecordedEvent } from '#store'
import { createCategoryReader } from './categories.js'
import type { EsdbConnection } from './connection.js'
import { iterateCall, type CancelableCall } from './iterate-call.js'
import { classifyClientError } from './client-errors.js'
import { readLogFiltered } from './filtered-read.js'
import { readLogRange } from './read-range.js'
import { isTombstone, isSystemStream, toRecordedEvent } from './recorded-event.js'
import { createStoreClosedError, createRetryPolicy } from './retry.js'

/** Milliseconds without an answer after which a read is broken off and begun again where it stood. */
const silence = 5_000

/** Reads go on behind the last event that came, however often the server goes away in between, as long as there is patience. */
export const createEsdbReader = (connection: EsdbConnection, patience: number) => {
  const { closing } = connection
  const deletedStreams = new Set<string>()

  /**
   * @param open begins to read where the reading stands
   * @param isDone there is nothing left to ask for
   * @param deleted gets each stream that is found deleted, and the position of its mark where that was read
   * @param isWanted false for what was given already
   */
  async function* resumed(
    open: () => CancelableCall,
    isDone: () => boolean,
    deleted: (stream: string, markedAt?: bigint) => void,
    isWanted: (event: RecordedEvent) => boolean = () => true,
  ): AsyncGenerator<RecordedEvent> {
    const retrying = createRetryPolicy(connection, patience)
    while (!isDone()) {
      try {
        for await (const resolved of iterateCall<ResolvedEvent>(open, closing, silence)) {
          const event = toRecordedEvent(resolved)
          if (isTombstone(resolved)) {
            deleted(resolved.event!.streamId, resolved.event!.position?.commit)
          }
          if (!event || !isWanted(event)) {
            continue
          }
          retrying.progressed()
          yield event
        }
        if (closing.aborted) {
          throw createStoreClosedError()
        }
        return
      } catch (error) {
        if (classifyClientError(error) === 'deleted') {
          return deleted((error as StreamDeletedError).streamName)
        }
        await retrying.failed(error)
      }
    }
  }

  async function* stream(name: string, { direction = 'forwards', from, limit }: ReadStreamOptions): AsyncGenerator<RecordedEvent> {
    const step = direction === 'forwards' ? 1 : -1
    let next = from ?? (step > 0 ? 0 : undefined)
    let left = limit ?? Number.MAX_SAFE_INTEGER
    const open = () =>
      connection.client.readStream(name, {
        direction: step > 0 ? FORWARDS : BACKWARDS,
        fromRevision: next === undefined ? END : next === 0 && step > 0 ? START : BigInt(next),
        maxCount: left,
      })
    deletedStreams.delete(name)
    const isDone = () => isSystemStream(name) || left <= 0 || (next !== undefined && next < 0)
    for await (const event of resumed(open, isDone, (stream) => deletedStreams.add(stream))) {
      next = event.revision + step
      left -= 1
      yield event
    }
  }

  /**
   * @param last position of the last event to give; left out: what the server sends before it ends the reading
   * @param deleted called with each stream whose mark of deletion is met
   */
  async function* log(
    { after = -1n, prefixes, limit = Number.MAX_SAFE_INTEGER }: ReadAllOptions,
    last?: bigint,
    deleted?: (stream: string) => void,
  ) {
    let position = after
    let left = limit
    const open = () =>
      readLogFiltered(connection.client, {
        direction: 'forwards',
        ...(position >= 0n && { from: position }),
        // The event that stands at the position itself comes once more.
        limit: Math.min(left + 1, Number.MAX_SAFE_INTEGER),
        prefixes,
      })
    const isDone = () => prefixes?.length === 0 || left <= 0 || (last !== undefined && position >= last)
    // The server counts marks of deletion against the limit: a reading that met one may have ended early.
    let mayGoOn = true
    const marked = (stream: string, markedAt = position): void => {
      deleted?.(stream)
      if (markedAt <= position) {
        return
      }
      position = markedAt
      mayGoOn = true
    }
    while (mayGoOn) {
      mayGoOn = false
      for await (const event of resumed(open, isDone, marked, (event) => event.position > position)) {
        if (last !== undefined && event.position > last) {
          return
        }
        position = event.position
        left -= 1
        yield event
        if (left === 0) {
          return
        }
      }
    }
  }

  /** @param prefixes left out: every stream but the system's */
  const newest = async (prefixes?: readonly string[]): Promise<RecordedEvent | undefined> =>
    prefixes?.length === 0
      ? undefined
      : (await readLogRange(connection, { patience, silence }, { direction: 'backwards', limit: 1, prefixes }))[0]
  const head = async (): Promise<bigint> => (await newest())?.position ?? -1n

  const categories = createCategoryReader(connection, patience)
  const last = async (prefixes: readonly string[]): Promise<RecordedEvent | undefined> => {
    const named = prefixes.map((prefix) => /^([^$-][^-]*)-$/.exec(prefix)?.[1])
    const found = named.every((name) => name !== undefined) ? await categories.last(named) : 'unknown'
    return found === 'unknown' ? newest(prefixes) : found
  }

  return { stream, log, head, last, isDeleted: (name: string) => deletedStreams.has(name) }
}
export type EsdbReader = ReturnType<typeof createEsdbReader>
