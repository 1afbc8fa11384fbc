import { randomUUID } from 'node:crypto'
import { afterAll, describe, expect, it } from 'vitest'
import type { EventToAppend } from '#store'
import { projectionDefinitions, type ProjectionDefinition } from '#store/projections'
import { hostileCases } from '../../projections/hostile-events.js'
import { createProjectionRunner } from '../../projections/projection-runner.js'
import { esdbTestServers, logTestedServers } from '../test-servers.js'
import { isolateProjection } from './isolate-projection.js'
import { readEmittedEntries, useProjectionWorkbench } from './workbench.js'

const pollOptions = { interval: 50 }

interface Room {
  readonly id: string
  readonly what: string
  readonly events: readonly EventToAppend[]
}

const createHostileRooms = (): Room[] =>
  hostileCases.map(({ what, events }, index) => ({
    id: String(index),
    what,
    events: events.map(({ type, data, metadata }) => ({
      id: randomUUID(),
      type: type!,
      data: { ...data, roomId: String(index) },
      metadata: metadata!,
    })),
  }))

/** Returns the embedded engine's entries for a room. The projection is restarted after each event. */
const getEmbeddedEntries = ({ name, source }: ProjectionDefinition, { id, events }: Room): unknown[] => {
  const runner = createProjectionRunner(source, name)
  for (const event of events) {
    runner.feed({ ...event, stream: `room-${id}` })
    runner.restart()
  }
  return runner.emitted.map(({ type, data }) => ({ type, data }))
}

describe.each(esdbTestServers)('projecting malicious event content on $name', (engine) => {
  const workbench = useProjectionWorkbench(engine.use())
  afterAll(() => logTestedServers('hostile events'))

  it.each(projectionDefinitions.map((definition) => [definition.name, definition] as const))(
    "runs %s without faults and matches the embedded engine's output, even after a restart",
    async (_, definition) => {
      const { definition: isolated, getInputStream, getOutputStream } = isolateProjection(definition)
      const instance = await workbench.startInstance(isolated)
      /**
       * The server allows 250 ms of wall-clock time per event, so a busy machine can cause a fault. In that case, re-enable the
       * projection, as the service does.
       */
      const getStatus = async () => {
        const [status] = await instance.projections.status()
        if (/took too long/.test(status?.stateReason ?? '')) {
          await instance.projections.enable(isolated.name)
        }
        return status
      }
      const waitUntilCaughtUp = async (): Promise<void> => {
        await expect.poll(getStatus, pollOptions).toMatchObject({ status: 'Running', stateReason: null, caughtUp: true })
      }
      const rooms = createHostileRooms()
      const getMidpoint = ({ events }: Room): number => Math.ceil(events.length / 2)
      const append = async ({ id }: Room, events: readonly EventToAppend[]): Promise<void> => {
        for (const event of events) {
          await instance.store.append(getInputStream(id), [event], 'any')
        }
      }

      for (const room of rooms) {
        await append(room, room.events.slice(0, getMidpoint(room)))
      }
      await waitUntilCaughtUp()
      const rawClient = workbench.openRawClient()
      await rawClient.disableProjection(isolated.name)
      await rawClient.enableProjection(isolated.name)
      for (const room of rooms) {
        await append(room, room.events.slice(getMidpoint(room)))
      }
      await waitUntilCaughtUp()

      for (const room of rooms) {
        const expected = getEmbeddedEntries(definition, room)
        const stream = getOutputStream(room.id)
        await expect
          .poll(async () => (await readEmittedEntries(instance, stream)).length, { ...pollOptions, message: room.what })
          .toBe(expected.length)
        const shown = (await readEmittedEntries(instance, stream)).map(({ type, data }) => ({ type, data }))
        expect({ what: room.what, shown }).toEqual({ what: room.what, shown: expected })
      }
    },
  )
})
