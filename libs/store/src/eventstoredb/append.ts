import { WrongExpectedVersionError } from '@eventstore/db-client'
import { checkAppend, type AppendResult, type EventToAppend, type ExpectedRevision, type RecordedEvent } from '#store'
import { createBatchAppender } from './batch-append.js'
import type { EsdbConnection } from './connection.js'
import type { EsdbReader } from './read.js'
import { createRetryPolicy } from './retry.js'

/**
 * Appends, again and again while the outcome is unknown, always with the same ids and the expectation of the first time:
 * by those the server recognises what it has. With another expectation it would write the events twice.
 */
export const createRetryingAppender = (connection: EsdbConnection, reader: EsdbReader, patience: number) => {
  const appendOnce = createBatchAppender(connection)
  return async (stream: string, events: readonly EventToAppend[], expected: ExpectedRevision): Promise<AppendResult> => {
    const retrying = createRetryPolicy(connection, patience)
    if (events.length === 0) {
      return checkOnly(reader, stream, expected)
    }
    for (;;) {
      try {
        const { revision, position = await positionAt(reader, stream, revision) } = await appendOnce(stream, events, expected)
        return { ok: true, revision, position, idempotent: 'unknown' }
      } catch (error) {
        if (error instanceof WrongExpectedVersionError) {
          return { ok: false, expected, actual: await actualOf(error, reader, stream) }
        }
        await retrying.failed(error)
      }
      // Without a revision to compare from, the server only remembers ids in memory, and forgets them when it restarts.
      const written = typeof expected === 'number' || expected === 'noStream' ? undefined : await findWritten(reader, stream, events)
      if (written) {
        return { ok: true, revision: written.revision, position: written.position, idempotent: true }
      }
    }
  }
}

const lastOf = async (reader: EsdbReader, stream: string): Promise<RecordedEvent | undefined> => {
  const [last] = await Array.fromAsync(reader.stream(stream, { direction: 'backwards', limit: 1 }))
  return last
}

const checkOnly = async (reader: EsdbReader, stream: string, expected: ExpectedRevision): Promise<AppendResult> => {
  const { revision, position } = (await lastOf(reader, stream)) ?? { revision: -1, position: -1n }
  if (checkAppend(expected, revision, []).kind === 'conflict') {
    return { ok: false, expected, actual: revision }
  }
  return { ok: true, revision, position, idempotent: false }
}

/** The server gives no position of a repeated append whose event is truncated away: then there is none, -1n. */
const positionAt = async (reader: EsdbReader, stream: string, revision: number): Promise<bigint> => {
  const [event] = await Array.fromAsync(reader.stream(stream, { from: revision, limit: 1 }))
  return event?.revision === revision ? event.position : -1n
}

const actualOf = async ({ actualVersion }: WrongExpectedVersionError, reader: EsdbReader, stream: string): Promise<number> => {
  if (actualVersion === 'no_stream') {
    return -1
  }
  return typeof actualVersion === 'bigint' ? Number(actualVersion) : ((await lastOf(reader, stream))?.revision ?? -1)
}

/** @returns the last of `events` as it stands in the stream */
const findWritten = async (reader: EsdbReader, stream: string, events: readonly EventToAppend[]): Promise<RecordedEvent | undefined> => {
  const { id } = events.at(-1)!
  for await (const event of reader.stream(stream, { direction: 'backwards' })) {
    if (event.id === id) {
      return event
    }
  }
  return undefined
}
