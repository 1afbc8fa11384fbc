import { randomUUID } from 'node:crypto'
import {
  EventStoreDBClient,
  isCommandError,
  jsonEvent,
  type AppendExpectedRevision,
  type EventData,
  type JSONEventType,
  type ReadStreamOptions,
  type ResolvedEvent,
} from '@eventstore/db-client'
import { afterAll, beforeAll } from 'vitest'
import type { EsdbTestServer } from '../test-servers.js'

/** Passing credentials makes the client use the classic append protocol instead of the batch protocol. Without TLS, they are not sent. */
const classicProtocolOptions = { credentials: { username: 'nobody', password: 'nothing' } }

/** On a busy machine, a large append exceeds the client's default of 10 seconds. */
const appendTimeoutMs = 120_000

export type AppendProtocol = 'batch' | 'classic'

export const createClientEvent = (n = 0, id: string = randomUUID()): EventData =>
  jsonEvent<JSONEventType<string, { n: number }>>({ id, type: 'Counted', data: { n } })

/** Returns a call's result or error as a plain value that can be compared. */
export const captureOutcome = async (call: Promise<unknown>): Promise<unknown> => {
  try {
    return await call
  } catch (error) {
    return describeError(error)
  }
}

export const describeError = (error: unknown): unknown => {
  if (!(error instanceof Error) || !isCommandError(error)) {
    return { error: String(error) }
  }
  const { streamName, expectedVersion, actualVersion, maxAppendSize } = error as unknown as Record<string, unknown>
  const fields = { streamName, expectedVersion, actualVersion, maxAppendSize }
  return { error: error.type, ...Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) }
}

/** Provides the official EventStoreDB client, without the adapter. */
export const useRawClient = (engine: EsdbTestServer) => {
  const server = engine.use()
  let client: EventStoreDBClient | undefined
  beforeAll(() => void (client = EventStoreDBClient.connectionString(server.url)))
  afterAll(() => client?.dispose())
  const getClient = (): EventStoreDBClient => client!

  return {
    get client() {
      return getClient()
    },
    append: (stream: string, events: EventData[], expectedRevision: AppendExpectedRevision, protocol: AppendProtocol = 'batch') =>
      captureOutcome(
        getClient()
          .appendToStream(stream, events, {
            expectedRevision,
            deadline: appendTimeoutMs,
            ...(protocol === 'classic' && classicProtocolOptions),
          })
          .then(({ success, nextExpectedRevision }) => ({ success, nextExpectedRevision })),
      ),
    read: async (stream: string, options?: ReadStreamOptions): Promise<ResolvedEvent[]> => {
      const events: ResolvedEvent[] = []
      for await (const resolvedEvent of getClient().readStream(stream, options)) {
        events.push(resolvedEvent as ResolvedEvent)
      }
      return events
    },
    /** Returns the `n` field of every event in the stream. */
    readNumbers: async (stream: string, options?: ReadStreamOptions): Promise<unknown> => {
      const numbers: unknown[] = []
      try {
        for await (const { event } of getClient().readStream(stream, options)) {
          numbers.push((event?.data as { n?: number } | undefined)?.n)
        }
      } catch (error) {
        return describeError(error)
      }
      return numbers
    },
  }
}

export const createUniqueStreamName = (): string => `fidelity${randomUUID().replaceAll('-', '')}-1`
