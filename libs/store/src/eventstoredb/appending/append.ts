import { WrongExpectedVersionError } from '@eventstore/db-client'
import { checkAppend, type AppendResult, type RawEventStore, type EventToAppend, type ExpectedRevision, type RecordedEvent } from '#store'
import { createBatchAppender } from './batch-append.js'
import type { EsdbConnection } from '../client/connection.js'
import type { EsdbReader } from '../reading/read.js'
import { createRetryPolicy } from '../client/retry.js'

/**
 * Retries an append while its outcome is unknown. Every attempt uses the original event IDs and expected revision, because the server uses
 * both to detect a duplicate. A different expected revision would make the server write the events twice.
 */
export const createRetryingAppender = (connection: EsdbConnection, reader: EsdbReader, retryForMs: number): RawEventStore['append'] => {
  const tryAppend = createBatchAppender(connection)
  return async (stream, events, expected) => {
    const retryPolicy = createRetryPolicy(connection, retryForMs)
    if (events.length === 0) {
      return checkExpectedRevision(reader, stream, expected)
    }
    for (;;) {
      try {
        const { revision, position } = await tryAppend(stream, events, expected)
        return { ok: true, revision, position: position ?? (await readPosition(reader, stream, revision)), idempotent: 'unknown' }
      } catch (error) {
        if (error instanceof WrongExpectedVersionError) {
          return { ok: false, expected, actual: await getActualRevision(error, reader, stream) }
        }
        await retryPolicy.waitOrThrow(error, stream)
      }
      // Without a specific expected revision, the server deduplicates only with an in-memory ID cache, which a restart clears. Check
      // whether the events were stored before retrying.
      if (expected === 'any' || expected === 'exists') {
        const stored = await findLastAppendedEvent(reader, stream, events)
        if (stored) {
          return { ok: true, revision: stored.revision, position: stored.position, idempotent: true }
        }
      }
    }
  }
}

const readLastEvent = async (reader: EsdbReader, stream: string): Promise<RecordedEvent | undefined> => {
  const [last] = await Array.fromAsync(reader.stream(stream, { direction: 'backwards', limit: 1 }))
  return last
}

const checkExpectedRevision = async (reader: EsdbReader, stream: string, expected: ExpectedRevision): Promise<AppendResult> => {
  const { revision, position } = (await readLastEvent(reader, stream)) ?? { revision: -1, position: -1n }
  if (checkAppend(expected, revision, []).kind === 'conflict') {
    return { ok: false, expected, actual: revision }
  }
  return { ok: true, revision, position, idempotent: false }
}

/** Looks up an event's log position, which the server may omit when it deduplicates an append. Returns -1n if the event was truncated. */
const readPosition = async (reader: EsdbReader, stream: string, revision: number): Promise<bigint> => {
  const [event] = await Array.fromAsync(reader.stream(stream, { from: revision, limit: 1 }))
  return event?.revision === revision ? event.position : -1n
}

const getActualRevision = async ({ actualVersion }: WrongExpectedVersionError, reader: EsdbReader, stream: string): Promise<number> => {
  if (actualVersion === 'no_stream') {
    return -1
  }
  if (typeof actualVersion === 'bigint') {
    return Number(actualVersion)
  }
  return (await readLastEvent(reader, stream))?.revision ?? -1
}

/** Searches the stream for the last event in `events`. Returns the stored event, or undefined if it is not found. */
const findLastAppendedEvent = async (
  reader: EsdbReader,
  stream: string,
  events: readonly EventToAppend[],
): Promise<RecordedEvent | undefined> => {
  const { id } = events.at(-1)!
  for await (const event of reader.stream(stream, { direction: 'backwards' })) {
    if (event.id === id) {
      return event
    }
  }
  return undefined
}
