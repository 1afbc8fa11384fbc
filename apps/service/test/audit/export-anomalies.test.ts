import { expect, it } from 'vitest'
import { ExportAnomaliesHandler, ExportAnomaliesQuery } from '../../src/audit/anomalies/export-anomalies.handler.js'

const at = (second: number): string => new Date(Date.UTC(2026, 2, 1, 0, 0, second)).toISOString()

it('writes each anomaly once, although late facts move some of them during the download', async () => {
  const anomalies = [3, 2, 1].map((second) => ({
    kind: 'owner-gap',
    roomId: `room-${second}`,
    occurredAt: at(second),
    knownAt: at(second),
    eventIds: [`e${second}`],
  }))
  // One item per page, newest first. The cursor is the last item's time.
  const execute = async ({ options: { since = '', cursor = at(59) } }) => {
    const matches = anomalies.filter(({ knownAt }) => since <= knownAt && knownAt < cursor)
    const [item] = matches.toSorted((a, b) => b.knownAt.localeCompare(a.knownAt))
    return { items: item ? [{ ...item }] : [], nextCursor: matches.length > 1 ? item.knownAt : null }
  }
  const handler = new ExportAnomaliesHandler({ execute }, { recordedUntil: () => at(3), listOwnerChanges: () => ({ items: [] }) })

  const lines = await handler.execute(new ExportAnomaliesQuery({ format: 'csv' }))
  anomalies[0].knownAt = at(10)
  anomalies[1].knownAt = at(11)

  expect((await Array.fromAsync(lines)).map((line) => line.split(',')[2])).toEqual(['roomId', 'room-3', 'room-1', 'room-2'])
})
