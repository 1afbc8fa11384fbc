import { randomUUID } from 'node:crypto'
import { EventStoreDBClient } from '@eventstore/db-client'
import { afterEach } from 'vitest'
import type { EventStore } from '#store'
import { checkDefinition } from '../../../../../test/double/projections/engine/check-definition.js'
import { type EmittedEvent, type ProjectionDefinition, type Projections } from '#store/projections'
import { openEventStoreDb } from '../../../src/eventstoredb/index.js'
import { collectMessages } from '../../../../../test/support/test-logger.js'

export interface ProjectionTestInstance {
  readonly store: EventStore
  readonly projections: Projections
  readonly logMessages: string[]
}

/** Creates a uniquely named projection that counts the events of each room. Each entry includes `by`, to show which source emitted it. */
export const createCountingProjection = (version = 1, by = 'first', change: (source: string) => string = (source) => source) => {
  const tag = `t${randomUUID().replaceAll('-', '')}`
  const define = (version: number, by: string, change: (source: string) => string = (source) => source): ProjectionDefinition => ({
    name: `counting-${tag}`,
    version,
    emits: true,
    source: change(`
      fromCategory('${tag}').foreachStream().when({
        $init: () => ({ n: 0 }),
        Happened: (state, event) => {
          state.n += 1
          if (event.data.broken) throw new Error('cannot count a broken one')
          emit('counted${tag}-' + event.data.room, 'Counted', { n: state.n, by: '${by}' })
        },
      })`),
  })
  return { tag, definition: define(version, by, change), define, stream: (room: string) => `counted${tag}-${room}` }
}
export type CountingProjection = ReturnType<typeof createCountingProjection>

/** Opens service instances and raw clients on one server, and closes them after each test. */
export const useProjectionWorkbench = (server: { readonly url: string }) => {
  const open: { close(): Promise<unknown> }[] = []
  afterEach(async () => {
    for (const each of open.splice(0).toReversed()) {
      await each.close()
    }
  })
  const instance = async (definition: ProjectionDefinition): Promise<ProjectionTestInstance> => {
    const { store, projections } = await openEventStoreDb({ connectionString: server.url })
    open.push(store)
    const logMessages: string[] = []
    return { store, logMessages, projections: projections([definition], { check: checkDefinition, logger: collectMessages(logMessages) }) }
  }
  return {
    openInstance: instance,
    startInstance: async (definition: ProjectionDefinition): Promise<ProjectionTestInstance> => {
      const opened = await instance(definition)
      await opened.projections.start()
      return opened
    },
    openRawClient: (): EventStoreDBClient => {
      const client = EventStoreDBClient.connectionString(server.url)
      open.push({ close: () => client.dispose() })
      return client
    },
  }
}

export const appendCountedEvents = async (
  { store }: ProjectionTestInstance,
  { tag }: CountingProjection,
  room: string,
  times: number,
  data = {},
): Promise<void> => {
  const events = Array.from({ length: times }, () => ({ id: randomUUID(), type: 'Happened', data: { room, ...data }, metadata: {} }))
  await store.append(`${tag}-${room}`, events, 'any')
}

export const readEmittedEntries = async (
  { projections }: ProjectionTestInstance,
  stream: string,
  options = {},
): Promise<EmittedEvent[]> => {
  const all: EmittedEvent[] = []
  for await (const entry of projections.readEmitted(stream, options)) {
    all.push(entry)
  }
  return all
}
export const readEmittedCounts = async (instance: ProjectionTestInstance, stream: string): Promise<unknown[]> =>
  (await readEmittedEntries(instance, stream)).map(({ data }) => (data as { n: number }).n)
