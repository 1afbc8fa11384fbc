import { randomBytes, randomUUID } from 'node:crypto'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { startService } from '../../apps/service/src/startup/start.js'
import type { EventToAppend, RecordedEvent } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { buildLoadCallback, createCallbackClient } from './vendor-load.js'
import { buildTestSettings } from './test-settings.js'
import { readStoreEvents } from './test-store.js'

/** The number of concurrent appends. The store commits them in batches of 500. */
const concurrency = 2_000

/**
 * Fills a SQLite store with the events that the service would have written for `count` callbacks. Each room is created and
 * then changes owner repeatedly.
 * @param options.directory a directory for the temporary files of the service that produces the sample events. They are removed afterward.
 */
export const writeManyEvents = async (options: {
  readonly file: string
  readonly directory: string
  readonly count: number
  readonly rooms: number
  readonly startedAt: number
}): Promise<void> => {
  const { file, directory, count, rooms, startedAt } = options
  const createEvent = createEventFactory(await recordSampleEvents(directory))
  const store = await openSqliteEventStore(file)
  try {
    for (let from = 0; from < count; from += concurrency) {
      const indexes = Array.from({ length: Math.min(concurrency, count - from) }, (_, index) => from + index)
      await Promise.all(
        indexes.map((n) => {
          const { roomId, body } = buildLoadCallback(rooms, n, startedAt)
          const revision = Math.floor(n / rooms) - 1
          return store.append(`room-${roomId}`, [createEvent(roomId, body, startedAt + n)], revision < 0 ? 'noStream' : revision)
        }),
      )
    }
  } finally {
    await store.close()
  }
}

/** Runs the real service to capture the events it records when a room is created and changes owner. */
const recordSampleEvents = async (directory: string): Promise<readonly RecordedEvent[]> => {
  const sampleDirectory = join(directory, 'samples')
  await mkdir(sampleDirectory, { recursive: true })
  await writeFile(join(sampleDirectory, 'keys.json'), '[]')
  const url = `sqlite:${join(sampleDirectory, 'room-ledger.db')}`
  const service = await startService({ ...buildTestSettings(sampleDirectory), EVENT_STORE_URL: url, LOG_LEVEL: 'silent' })
  const vendor = createCallbackClient(service.url, 1)
  // The room ID is derived from the start time, and both samples must be about the same room.
  const startedAt = Date.now()
  for (let n = 0; n < 2; n += 1) {
    await vendor.send(buildLoadCallback(1, n, startedAt).body)
  }
  await vendor.close()
  await service.stop()
  const samples = await readStoreEvents(url, 'room-')
  await rm(sampleDirectory, { recursive: true, force: true })
  return samples
}

/** Returns a function that copies a sample event and substitutes the room, callback, and time. */
const createEventFactory = (samples: readonly RecordedEvent[]) => {
  const [creationSample, ownerChangeSample] = samples
  if (creationSample?.type !== 'RoomCreated' || ownerChangeSample?.type !== 'OwnerChanged') {
    throw new Error('Expected the sample callbacks to be recorded as RoomCreated and OwnerChanged.')
  }
  const sampleRoomId = String(creationSample.data['roomId'])
  const serializedSamples = [creationSample, ownerChangeSample].map(({ data }) => JSON.stringify(data))
  return (roomId: string, body: ReturnType<typeof buildLoadCallback>['body'], timeMs: number): EventToAppend => {
    const sample = 'RoomInfo' in body ? creationSample : ownerChangeSample
    const serializedData = serializedSamples[sample === creationSample ? 0 : 1]!.replaceAll(sampleRoomId, roomId)
    const owners = 'RoomInfo' in body ? {} : { from: body.OriginalOwner_Account, to: body.CurrentOwner_Account }
    const time = new Date(timeMs).toISOString()
    const callback = { ...(sample.metadata['callback'] as object), body: JSON.stringify(body) }
    return {
      id: randomUUID(),
      type: sample.type,
      data: { ...JSON.parse(serializedData), ...owners },
      metadata: { ...sample.metadata, occurredAt: time, recordedAt: time, salt: randomBytes(32).toString('base64'), callback },
    }
  }
}
