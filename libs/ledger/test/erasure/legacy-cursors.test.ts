import { expect, it } from 'vitest'
import { createNonRoomEvent, decryptCursor, encryptCursor, type JsonObject } from '#store'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { planLegacyCursorRewrites } from '../../src/erasure/legacy-cursors.js'

const encodeLegacyCursor = (text: string): string => Buffer.from(text).toString('base64url')

it('masks the event IDs in cursors stored by earlier releases, and leaves other data unchanged', async () => {
  const store = createMemoryStore()
  const write = (stream: string, data: JsonObject) => store.append(stream, [createNonRoomEvent('ConsumerPushed', data, '')], 'any')
  const currentCursor = encryptCursor('1774546156000.7@a')
  await write('feedConsumer-x', { acked: currentCursor, delivered: 'start' })
  await write('webhook-x', {
    acked: currentCursor,
    standing: { lanes: { 'room-a': { after: encodeLegacyCursor('0123abcd4567cdef7@a'), upTo: 3 } } },
  })
  await write('feedConsumers', { name: 'Many', from: 'now' })
  await write('webhook-x', { acked: encodeLegacyCursor('0123abcd4567cdef8@a') })

  const [change, ...others] = await planLegacyCursorRewrites(store, (await store.head()) as bigint)
  expect(others).toEqual([])
  const { acked, standing } = change!.after.data as { acked: string; standing: { lanes: Record<string, { after: string; upTo: number }> } }
  expect([acked, standing.lanes['room-a']!.upTo]).toEqual([currentCursor, 3])
  expect(decryptCursor(standing.lanes['room-a']!.after)).toBe('----------------7@a')
})
