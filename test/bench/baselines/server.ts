import { BACKWARDS, END, EventStoreDBClient, jsonEvent, NO_STREAM, type JSONEventType, type JSONType } from '@eventstore/db-client'
import type { Append } from './stream-of.js'

type Sample = Pick<JSONEventType, 'type' | 'data' | 'metadata'>

/** Uses the bare client to append copies of the service's events to similar streams. The service must have written events first. */
export const appendToServer = async (connectionString: string): Promise<Append> => {
  const client = EventStoreDBClient.connectionString(connectionString)
  const samples: Sample[] = []
  for await (const { event } of client.readAll({ direction: BACKWARDS, fromPosition: END })) {
    if (event?.streamId.startsWith('room-')) {
      samples.push({ type: event.type, data: event.data as JSONType, metadata: event.metadata as JSONType })
    }
    if (samples.length === 1000) {
      break
    }
  }
  const revisions = new Map<string, bigint>()
  let nextIndex = 0
  return async (stream) => {
    const { type, data, metadata } = samples[nextIndex++ % samples.length]!
    const event = jsonEvent<JSONEventType>({ type, data: { ...(data as object), roomId: stream.slice('room-'.length) }, metadata })
    const { nextExpectedRevision } = await client.appendToStream(stream, event, { expectedRevision: revisions.get(stream) ?? NO_STREAM })
    revisions.set(stream, nextExpectedRevision)
  }
}
