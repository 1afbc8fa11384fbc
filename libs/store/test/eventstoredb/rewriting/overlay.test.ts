import { expect, it, vi } from 'vitest'
import { createRewriteOverlay } from '../../../src/eventstoredb/rewriting/overlay.js'

const expireRooms = (count: number) => {
  const overlay = createRewriteOverlay()
  for (let n = 0; n < count; n += 1) {
    const move = { from: `room-${n}`, to: `emptied-${n}`, end: 2 }
    overlay.addChunk({ position: BigInt(n), data: { rewritingId: String(n), events: [], streams: [move.from, move.to], moved: [move] } })
  }
  return overlay
}

it('applies a move without iterating over the streams that were moved earlier', () => {
  const iterate = vi.spyOn(Map.prototype, Symbol.iterator)
  const overlay = expireRooms(300)
  const largeMaps = iterate.mock.contexts.filter(({ size }) => size >= 300)
  iterate.mockRestore()
  expect(largeMaps.length).toBe(0)
  expect(overlay.apply({ stream: 'room-7', revision: 1, position: 0n })).toMatchObject({ stream: 'emptied-7', revision: 1 })
  expect(overlay.apply({ stream: 'room-7', revision: 2, position: 0n })).toMatchObject({ stream: 'room-7', revision: 0 })
})

it('extends a filter by the categories that store its moved events', () => {
  const overlay = expireRooms(3)
  expect(overlay.toServerPrefixes(['emptied-'])).toEqual(['emptied-', 'room-'])
  expect(overlay.toServerPrefixes(['room-'])).toEqual(['room-'])
  expect(overlay.toServerPrefixes(['callbackKept-'])).toEqual(['callbackKept-'])
})

it('returns each replacement unchanged, and recognizes an event that was read before a later rewrite', () => {
  const overlay = createRewriteOverlay()
  const read = (position: number) => overlay.apply({ stream: 'room-a', revision: position, position: BigInt(position), metadata: {} })
  const rewrite = (...names: string[]): void => {
    const events = names.map((name, n) => ({ position: String(n), idBefore: 'a', id: 'b', type: 'Named', data: { name }, metadata: {} }))
    overlay.addChunk({ position: 10n, data: { rewritingId: names[0], events, streams: ['room-a'] } })
  }
  const names = ['直播间 🎤', 'half \ud83c', 'plain']
  const original = read(0)

  rewrite(...names)
  const rewritten = [0, 1, 2].map(read)
  rewrite('again')

  expect(rewritten.map(({ data }) => data.name)).toEqual(names)
  expect([original, ...rewritten, read(0)].map(overlay.isCurrent)).toEqual([false, false, true, true, true])
})
