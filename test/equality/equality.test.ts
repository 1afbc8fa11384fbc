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

const rooms = await generateCorpus()
const eventCount = rooms.reduce((sum, room) => sum + room.events.length, 0)
const cases = projectionDefinitions.map((definition) => [definition.name, definition] as const)
const countEntries = ({ emitted }: ProjectionOutput): number => Object.values(emitted).reduce((sum, entries) => sum + entries.length, 0)

/** Groups the output by room, so that a failure shows only the room that differs. */
const groupByRoom = ({ getOutputStream }: ReturnType<typeof createRoomScenario>, { emitted }: ProjectionOutput) =>
  rooms.map(({ what, id }) => ({ what, entries: emitted[getOutputStream(id)] }))

it('the generated test data set is deterministic and has at least 200 rooms and 5,000 events', async () => {
  expect(rooms.length).toBeGreaterThanOrEqual(200)
  expect(eventCount).toBeGreaterThanOrEqual(5_000)
  expect(await generateCorpus()).toEqual(rooms)
  expect(new Set(rooms.flatMap((room) => room.events.map(({ id }) => id))).size).toBe(eventCount)
})

describe.each(esdbTestServers)('$name compared with the embedded engine', (engine) => {
  const workbench = useProjectionWorkbench(engine.use())
  afterAll(() => logTestedServers('equality of the projections'))

  it.each(cases)('emits the same events and ends in the same state for %s', async (name, definition) => {
    const roomScenario = createRoomScenario(definition, rooms)
    const expected = await runOnEmbeddedEngine(roomScenario.scenario)
    const startedAt = performance.now()
    const actual = await runOnServer(workbench, roomScenario.scenario)
    const seconds = ((performance.now() - startedAt) / 1_000).toFixed(1)
    console.log(
      `${name}: ${eventCount} events of ${rooms.length} rooms, ${countEntries(expected)} entries compared, ${seconds} s on ${engine.name}`,
    )
    expect(countEntries(expected)).toBeGreaterThan(4_000)
    expect([expected.faulted, actual.faulted]).toEqual([false, false])
    expect(actual.states).toEqual(expected.states)
    const expectedRooms = groupByRoom(roomScenario, expected)
    for (const [n, actualRoom] of groupByRoom(roomScenario, actual).entries()) {
      expect(actualRoom).toEqual(expectedRooms[n])
    }
  })
})

it.for(cases)(
  "%s produces the same results on Kurrent's official projection engine, if it is installed",
  async ([, definition], context) => {
    const intactRooms = rooms.filter(({ removed }) => !removed)
    const roomScenario = createRoomScenario(definition, intactRooms)
    const { source } = roomScenario.scenario.definition
    const streams = intactRooms.map((room) => ({ name: roomScenario.getInputStream(room.id), events: room.events }))
    const kurrentOutput = await runOnKurrentEngine({ source, streams })
    if ('why' in kurrentOutput) {
      return context.skip(`Kurrent's published engine is unavailable: ${kurrentOutput.why}`)
    }
    expect(kurrentOutput.unhandled.filter((type) => source.includes(`${type}:`))).toEqual([])
    const expected = await runOnEmbeddedEngine(roomScenario.scenario)
    for (const { what, id } of intactRooms) {
      const expectedEntries = expected.emitted[roomScenario.getOutputStream(id)]!.map(({ type, data }) => ({ type, data }))
      const entries = kurrentOutput.emitted[roomScenario.getOutputStream(id)] ?? []
      const state = kurrentOutput.states[roomScenario.getInputStream(id)] ?? {}
      // The published engine stores nothing, so its events have no metadata.
      expect({ what, entries, state }).toEqual({ what, entries: expectedEntries, state: {} })
    }
  },
)
