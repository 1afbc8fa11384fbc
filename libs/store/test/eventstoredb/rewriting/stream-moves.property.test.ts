import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { StreamMoves } from '../../../src/eventstoredb/rewriting/stream-moves.js'

const names = ['a', 'b', 'c', 'd']
const anyStep = fc.record({
  streams: fc.shuffledSubarray(names, { minLength: 2, maxLength: 2 }),
  appendCount: fc.integer({ min: 1, max: 3 }),
  moveCount: fc.integer({ min: 1, max: 6 }),
})

it('finds each event in both directions after any sequence of appends and moves', async () => {
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 12 }), (steps) => {
      const moves = new StreamMoves()
      const stored = Object.fromEntries(names.map((name) => [name, []]))
      const visible = structuredClone(stored)
      for (const { streams, appendCount, moveCount } of steps) {
        const [from, to] = streams
        const events = Array.from({ length: appendCount }, (_, n) => ({ stream: from, revision: stored[from].length + n }))
        stored[from].push(...events)
        visible[from].push(...events)
        const moved = visible[from].splice(0, moveCount)
        visible[to].unshift(...moved)
        moves.add({ from, to, end: moved.length })
      }

      for (const name of names) {
        const read = moves
          .getPieces(name)
          .flatMap(({ stream, first, end, shift }) => stored[stream].slice(first, end).map((event) => [event.revision + shift, event]))
        expect(read).toEqual([...visible[name].entries()])
        expect(visible[name].map((event) => moves.locate(event))).toEqual(visible[name].map((_, revision) => ({ stream: name, revision })))
      }
    }),
  )
})
