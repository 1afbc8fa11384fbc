import { afterAll, describe, expect, it } from 'vitest'
import { projectionDefinitions } from '#store/projections'
import { esdbTestServers, logTestedServers } from '../../libs/store/test/eventstoredb/test-servers.js'
import { useProjectionWorkbench } from '../../libs/store/test/eventstoredb/projections/workbench.js'
import { createRoomScenario } from './room-scenario.js'
import type { ProjectionOutput } from './scenario.js'
import { runOnServer } from './run-on-server.js'
import { generateCorpus } from './corpus.js'
import { runOnEmbeddedEngine } from './run-on-embedded-engine.js'
import { runOnKurrentEngine } from './kurrent-engine.js'

const rooms = generateCorpus()
const events = rooms.reduce((sum, room) => sum + room.events.length, 0)
const cases = projectionDefinitions.map((definition) => [definition.name, definition] as const)
const countOf = ({ emitted }: ProjectionOutput): number => Object.values(emitted).reduce((sum, entries) => sum + entries.length, 0)

/** Groups the output by room, so that a failure shows only the room that differs. */
const byRoom = ({ outputOf }: ReturnType<typeof createRoomScenario>, { emitted }: ProjectionOutput) =>
  rooms.map(({ what, id }) => ({ what, entries: emitted[outputOf(id)] }))

it('the generated test data set is deterministic and has at least 200 rooms and 5,000 events', () => {
  expect(rooms.length).toBeGreaterThanOrEqual(200)
  expect(events).toBeGreaterThanOrEqual(5_000)
  expect(generateCorpus()).toEqual(rooms)
  expect(new Set(rooms.flatMap((room) => room.events.map(({ id }) => id))).size).toBe(events)
})

describe.each(esdbTestServers)('$name compared with the embedded engine', (engine) => {
  const bench = useProjectionWorkbench(engine.use())
  afterAll(() => logTestedServers('equality of the projections'))

  it.each(cases)('emits the same events and ends in the same state for %s', { timeout: 300_000 }, async (name, definition) => {
    const asked = createRoomScenario(definition, rooms)
    const expected = await runOnEmbeddedEngine(asked.question)
    const began = performance.now()
    const answer = await runOnServer(bench, asked.question)
    const seconds = ((performance.now() - began) / 1_000).toFixed(1)
    console.log(`${name}: ${events} events of ${rooms.length} rooms, ${countOf(expected)} entries compared, ${seconds} s on ${engine.name}`)
    expect(countOf(expected)).toBeGreaterThan(4_000)
    expect([expected.faulted, answer.faulted]).toEqual([false, false])
    expect(answer.states).toEqual(expected.states)
    const wanted = byRoom(asked, expected)
    for (const [n, got] of byRoom(asked, answer).entries()) {
      expect(got).toEqual(wanted[n])
    }
  })
})

it.each(cases)(
  "%s produces the same results on Kurrent's official projection engine, if it is installed",
  { timeout: 120_000 },
  async (name, definition) => {
    const whole = rooms.filter(({ removed }) => !removed)
    const asked = createRoomScenario(definition, whole)
    const { source } = asked.question.definition
    const streams = whole.map((room) => ({ name: asked.streamOf(room.id), events: room.events }))
    const vendors = await runOnKurrentEngine({ source, streams })
    if ('why' in vendors) {
      return void console.log(`Kurrent's published engine is unavailable: ${vendors.why}`)
    }
    console.log(`Compared with Kurrent's published engine: ${name}`)
    expect(vendors.unhandled.filter((type) => source.includes(`${type}:`))).toEqual([])
    const expected = await runOnEmbeddedEngine(asked.question)
    for (const { what, id } of whole) {
      const bare = expected.emitted[asked.outputOf(id)]!.map(({ type, data }) => ({ type, data }))
      const entries = vendors.emitted[asked.outputOf(id)] ?? []
      const state = vendors.states[asked.streamOf(id)] ?? {}
      // The published engine stores nothing, so its events have no metadata.
      expect({ what, entries, state }).toEqual({ what, entries: bare, state: {} })
    }
  },
)
