import type { DatabaseSync } from 'node:sqlite'
import type { BroadcastTotals, RoomOnAirPeriod, TimeBucket, TotalsGrouping } from '#index'
import { createReadModelFile } from '#index/projectors'
import { foldRoom, type Broadcast, type OnAirEvent, type RoomEvent } from '#room'
import type { EventLog, RecordedEvent } from '#store'
import { createActivityWriter } from '../../../../libs/index/src/activity/activity-writer.js'
import { createBroadcastsWriter, type BroadcastsWriter } from '../../../../libs/index/src/broadcasts/broadcasts-writer.js'
import { createBroadcastReader } from '../../../../libs/index/src/broadcasts/broadcasts.js'
import { createOnAirReader } from '../../../../libs/index/src/on-air/on-air-reader.js'
import { createOnAirWriter } from '../../../../libs/index/src/indexing/on-air-writer.js'
import { roomIndexSchema } from '../../../../libs/index/src/schema/schema.js'
import { broadcastsToCsv } from '../../src/broadcasts/broadcasts-csv.js'

interface IndexedBroadcasts {
  readonly broadcasts: readonly Broadcast[]
  /** The cells of each CSV row, by column name. */
  readonly csvRows: readonly Readonly<Record<string, string>>[]
  readonly totalsByOwner: readonly BroadcastTotals[]
  readonly onAirPeriods: readonly (RoomOnAirPeriod & { readonly roomId: string })[]
  readonly summarize: (by: TotalsGrouping, buckets: readonly TimeBucket[], minSeconds?: number) => readonly BroadcastTotals[]
}

export const writeOnAirEvents = (db: DatabaseSync, writer: BroadcastsWriter, roomId: string, events: readonly OnAirEvent[]): void => {
  const recordedEvents = events.map((event, revision) => ({ ...event, stream: `onAir-${roomId}`, revision }) as unknown as RecordedEvent)
  const [error] = createOnAirWriter(db, {} as EventLog, writer).write(recordedEvents)
  if (error) {
    throw error
  }
}

/** Runs every step of a summary and returns its result. */
export const finishCalculation = <Result>(calculation: Generator<void, Result>): Result => {
  let step = calculation.next()
  while (!step.done) {
    step = calculation.next()
  }
  return step.value
}

/**
 * Writes rooms to an in-memory index, and reads the list, the CSV, and the summary that the API serves from it.
 * @param now Unix milliseconds
 */
export const indexBroadcasts = async (
  rooms: readonly { readonly roomId: string; readonly events: readonly RoomEvent[]; readonly onAir?: readonly OnAirEvent[] }[],
  now: number,
): Promise<IndexedBroadcasts> => {
  const db = createReadModelFile(':memory:', roomIndexSchema)
  const writer = createBroadcastsWriter(db)
  const writeActions = createActivityWriter(db)
  for (const { roomId, events, onAir = [] } of rooms) {
    const change = { roomId, state: foldRoom(events), previous: undefined }
    writeActions(change)
    writer.write(change)
    writeOnAirEvents(db, writer, roomId, onAir)
  }

  const reader = createBroadcastReader(db)
  const page = reader.listBroadcasts({ limit: 100_000 }, now)
  if (!('items' in page)) {
    throw new Error('The index rejected the request for all broadcasts.')
  }
  const summarize = (by: TotalsGrouping, buckets: readonly TimeBucket[], minSeconds = 0) =>
    finishCalculation(reader.sumBroadcasts(by, buckets, now, { minSeconds }))
  const totalsByOwner = summarize('owner', [{ key: '', from: -Infinity, to: now + 1 }])
  const { listOnAirPeriods } = createOnAirReader(db)
  const onAirPeriods = rooms.flatMap(({ roomId }) => {
    const periods = listOnAirPeriods(roomId, { limit: 500 })
    return 'items' in periods ? periods.items.map((period) => ({ roomId, ...period })) : []
  })

  // No value in the random ledgers contains a comma.
  const lines = await Array.fromAsync(broadcastsToCsv(page.items))
  const [header, ...rows] = lines.map((line) => line.trimEnd().split(','))
  const csvRows = rows.map((cells) => Object.fromEntries(header!.map((column, index) => [column, cells[index]!])))
  return { broadcasts: page.items, csvRows, totalsByOwner, onAirPeriods, summarize }
}
