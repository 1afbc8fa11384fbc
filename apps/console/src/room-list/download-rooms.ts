import { ledger, type Schemas } from '../api/client.js'
import { countInboxBacklog, hasIndexLag } from '../api/completeness.js'
import { downloadCsv } from '../components/download.js'
import type { SearchParams } from '../components/filters.js'

const columns = [
  'roomId',
  'roomName',
  'owner',
  'status',
  'life',
  'createdAt',
  'updatedAt',
  'destroyedAt',
  'flags',
  'pendingOperations',
] as const

/**
 * Saves the rooms that match the filters now. The pages on the screen cannot be continued, because a room that changes moves to a page
 * that has already been read. Like the service's own files, this file is withheld if it would be incomplete.
 */
export const downloadRooms = async (filters: SearchParams): Promise<'saved' | 'incomplete'> => {
  const rooms: Schemas['ListedRoom'][] = []
  for await (const page of ledger.pages('listRooms', { ...filters, limit: 500 })) {
    if (hasIndexLag(page) || countInboxBacklog(page) > 0) {
      return 'incomplete'
    }
    rooms.push(...page.items)
  }
  const rows = rooms.map((room) => ({
    ...room,
    roomName: room.info.roomName,
    flags: room.flags.join(' '),
    pendingOperations: room.pendingOperations.length,
  }))
  downloadCsv('rooms.csv', columns, rows)
  return 'saved'
}
