import { afterAll, describe, expect, it } from 'vitest'
import { projectionDefinitions } from '#store/projections'
import { esdbTestServers, logTestedServers } from '../../libs/store/test/eventstoredb/test-servers.js'
import { useProjectionWorkbench } from '../../libs/store/test/eventstoredb/projections/workbench.js'
import { aboutRooms } from './about-rooms.js'
import type { Answer } from './answer.js'
import { atServer } from './at-server.js'
import { corpus } from './corpus.js'
import { onEmbedded } from './on-embedded.js'
import { askVendorsEngine } from './vendors-engine.js'

const rooms = corpus()
const events = rooms.reduce((sum, room) => sum + room.events.length, 0)
const cases = projectionDefinitions.map((definition) => [definition.name, definition] as const)
const countOf = ({ emitted }: Answer): number => Object.values(emitted).reduce((sum, entries) => sum + entries.length, 0)

/** Groups the output by room, so that a failure shows only the room that differs. */
const byRoom = ({ outputOf }: ReturnType<typeof aboutRooms>, { emitted }: Answer) =>
  rooms.map(({ what, id }) => ({ what, entries: emitted[outputOf(id)] }))

it('generates a deterministic corpus of the stated size', () => {
  expect(rooms.length).toBeGreaterThanOrEqual(200)
  expect(events).toBeGreaterThanOrEqual(5_000)
  expect(corpus()).toEqual(rooms)
  expect(new Set(rooms.flatMap((room) => room.events.map(({ id }) => id))).size).toBe(events)
})

describe.each(esdbTestServers)('$name compared with the embedded engine', (engine) => {
  const bench = useProjectionWorkbench(engine.use())
  afterAll(() => logTestedServers('equality of the projections'))

  it.each(cases)(
    '%s emits the same events and ends in the same state',
    { timeout: 300_000 },
    async (name, definition) => {
      const asked = aboutRooms(definition, rooms)
      const expected = await onEmbedded(asked.question)
      const began = performance.now()
      const answer = await atServer(bench, asked.question)
      const seconds = ((performance.now() - began) / 1_000).toFixed(1)
      console.log(
        `${name}: ${events} events of ${rooms.length} rooms, ${countOf(expected)} entries compared, ${seconds} s on ${engine.name}`,
      )
      expect(countOf(expected)).toBeGreaterThan(4_000)
      expect([expected.faulted, answer.faulted]).toEqual([false, false])
      expect(answer.states).toEqual(expected.states)
      const wanted = byRoom(asked, expected)
      for (const [n, got] of byRoom(asked, answer).entries()) {
        expect(got).toEqual(wanted[n])
      }
    },
  )
})

it.each(cases)(
  '%s gives the same results on Kurrent\'s published engine, if that is installed',
  { timeout: 120_000 },
  async (name, definition) => {
    const whole = rooms.filter(({ removed }) => !removed)
    const asked = aboutRooms(definition, whole)
    const { source } = asked.question.definition
    const streams = whole.map((room) => ({ name: asked.streamOf(room.id), events: room.events }))
    const vendors = await askVendorsEngine({ source, streams })
    if ('why' in vendors) {
      return void console.log(`The vendor's published engine took no part: ${vendors.why}`)
    }
    console.log(`The vendor's published engine took part: ${name}`)
    expect(vendors.unhandled.filter((type) => source.includes(`${type}:`))).toEqual([])
    const expected = await onEmbedded(asked.question)
    for (const { what, id } of whole) {
      const bare = expected.emitted[asked.outputOf(id)]!.map(({ type, data }) => ({ type, data }))
      const entries = vendors.emitted[asked.outputOf(id)] ?? []
      const state = vendors.states[asked.streamOf(id)] ?? {}
      // The published engine stores nothing, so its events have no metadata.
      expect({ what, entries, state }).toEqual({ what, entries: bare, state: {} })
    }
  },
)
