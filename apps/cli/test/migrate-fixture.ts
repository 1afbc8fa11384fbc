import { randomUUID } from 'node:crypto'
import type { EventStore, EventToAppend, RecordedEvent } from '#store'
import type { ProgressRunner } from '../src/common/progress.js'

export const withoutProgress: ProgressRunner = (_name, _total, task) => task(() => undefined)

export const createTestEvent = (n: number, overrides: Partial<EventToAppend> = {}): EventToAppend => ({
  id: randomUUID(),
  type: 'RoomUpdated',
  data: { n },
  metadata: { recordedAt: new Date(1_700_000_000_000 + n).toISOString(), salt: randomUUID() },
  ...overrides,
})

/** Appends one event to each listed stream, in order. */
export const appendToStreams = async (store: EventStore, streams: readonly string[]): Promise<readonly EventToAppend[]> => {
  const events = streams.map((_, n) => createTestEvent(n))
  for (const [n, stream] of streams.entries()) {
    await store.append(stream, [events[n]!], 'any')
  }
  return events
}

/** Reads the whole log without positions, which differ between stores. */
export const readLogContent = async (store: EventStore): Promise<readonly Omit<RecordedEvent, 'position'>[]> => {
  const content: Omit<RecordedEvent, 'position'>[] = []
  for await (const { position: _, ...event } of store.readAll()) {
    content.push(event)
  }
  return content
}
