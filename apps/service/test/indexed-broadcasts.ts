import type { BroadcastTotals } from '#index'
import { createReadModelFile } from '#index/derived'
import { foldRoom, type Broadcast, type RoomEvent } from '#room'
import { createBroadcastsWriter } from '../../../libs/index/src/broadcasts-writer.js'
import { createBroadcastReader } from '../../../libs/index/src/broadcasts.js'
import { roomIndexSchema } from '../../../libs/index/src/schema.js'
import { broadcastsToCsv } from '../src/broadcasts/broadcasts-csv.js'

interface IndexedBroadcasts {
  readonly broadcasts: readonly Broadcast[]
  /** The cells of each CSV row, by column name. */
  readonly csvRows: readonly Readonly<Record<string, string>>[]
  readonly totalsByOwner: readonly BroadcastTotals[]
}

/**
 * Writes rooms to an in-memory index, and reads the list, the CSV, and the summary that the API serves from it.
 * @param now Unix milliseconds
 */
export const indexBroadcasts = async (
  rooms: readonly { readonly roomId: string; readonly events: readonly RoomEvent[] }[],
  now: number,
): Promise<IndexedBroadcasts> => {
  using db = createReadModelFile(':memory:', roomIndexSchema)
  const writer = createBroadcastsWriter(db)
  for (const { roomId, events } of rooms) {
    writer.write({ roomId, state: foldRoom(events), previous: undefined })
  }

  const reader = createBroadcastReader(db)
  const page = reader.listBroadcasts({ limit: 100_000 }, now)
  if (!('items' in page)) {
    throw new Error('The index rejected the request for all broadcasts.')
  }
  const totals = reader.sumBroadcasts('owner', [{ key: '', from: -Infinity, to: now + 1 }], now)
  while (totals.addNextBatch()) {}

  // No value in the random ledgers contains a comma.
  const lines = await Array.fromAsync(broadcastsToCsv([page.items]))
  const [header, ...rows] = lines.map((line) => line.trimEnd().split(','))
  const csvRows = rows.map((cells) => Object.fromEntries(header!.map((column, index) => [column, cells[index]!])))
  return { broadcasts: page.items, csvRows, totalsByOwner: totals.finish() }
}
