import { expect, it } from 'vitest'
import { ExportBroadcastsHandler } from '../../src/broadcasts/queries/export-broadcasts.handler.js'
import { Clock } from '../../src/infrastructure/clock.js'

const buildPage = (roomIds: string[], nextCursor: string | null = null) => ({
  items: roomIds.map((roomId) => ({ roomId, life: 1, owners: [], onAirWarnings: [] })),
  nextCursor,
})

it('exports each broadcast once, although broadcasts move between pages', async () => {
  const recordedUntil = '2026-03-01T00:00:00.000Z'
  const listBroadcasts = ({ cursor, recordedSince }) => {
    if (recordedSince === recordedUntil) {
      return buildPage(['moved-up', 'moved-down'])
    }
    return cursor ? buildPage(['unchanged', 'moved-down']) : buildPage(['moved-down'], 'next')
  }
  const handler = new ExportBroadcastsHandler(
    { loadBroadcasts: async () => undefined, recordedUntil: () => recordedUntil, listBroadcasts },
    new Clock(),
  )

  const lines = await Array.fromAsync(await handler.execute({ options: { sort: '-seconds' }, csvOptions: {} }))

  expect(lines.join('').match(/moved-\w+|unchanged/g)).toEqual(['moved-down', 'unchanged', 'moved-up'])
})
