import { randomUUID } from 'node:crypto'
import { EventStoreDBClient } from '@eventstore/db-client'
import { afterEach } from 'vitest'
import type { EventStore } from '#store'
import { validateProjection, type EmittedEvent, type ProjectionDefinition, type ServerProjections } from '#store/projections'
import { openEventStoreDb } from '../../../src/eventstoredb/index.js'
import { collectMessages } from '../../../../../test/support/service/test-logger.js'

export interface ProjectionTestInstance {
  readonly store: EventStore
  readonly projections: ServerProjections
  readonly logMessages: string[]
}

/** Creates a uniquely named projection that counts the events of each room. Each entry includes `by`, to show which source emitted it. */
export const createCountingProjection = (version = 1, by = 'first', transformSource: (source: string) => string = (source) => source) => {
  const tag = `t${randomUUID().replaceAll('-', '')}`
  const define = (version: number, by: string, transformSource: (source: string) => string = (source) => source): ProjectionDefinition => ({
    name: `counting-${tag}`,
    version,
    emits: true,
    source: transformSource(`
      fromCategory('${tag}').when({
        Happened: (state, event) => {
          if (event.data.broken) throw new Error('cannot count a broken one')
          emit('counted${tag}-' + event.data.room, 'Counted', { n: event.sequenceNumber + 1, by: '${by}' })
        },
      })`),
  })
  return { tag, definition: define(version, by, transformSource), define, stream: (room: string) => `counted${tag}-${room}` }
}
export type CountingProjection = ReturnType<typeof createCountingProjection>

/** Opens service instances and raw clients on one server, and closes them after each test. */
export const useProjectionWorkbench = (server: { readonly url: string }) => {
  const resources: { close(): Promise<unknown> }[] = []
  afterEach(async () => {
    for (const resource of resources.splice(0).toReversed()) {
      await resource.close()
    }
  })
  const openInstance = async (definition: ProjectionDefinition): Promise<ProjectionTestInstance> => {
    const { store, projections } = await openEventStoreDb({ connectionString: server.url })
    resources.push(store)
    const logMessages: string[] = []
    return {
      store,
      logMessages,
      projections: projections([definition], { check: validateProjection, logger: collectMessages(logMessages) }),
    }
  }
  return {
    openInstance,
    startInstance: async (definition: ProjectionDefinition): Promise<ProjectionTestInstance> => {
      const instance = await openInstance(definition)
      await instance.projections.start()
      return instance
    },
    openRawClient: (): EventStoreDBClient => {
      const client = EventStoreDBClient.connectionString(server.url)
      resources.push({ close: () => client.dispose() })
      return client
    },
  }
}

export const appendCountedEvents = async (
  { store }: ProjectionTestInstance,
  { tag }: CountingProjection,
  room: string,
  count: number,
  data = {},
): Promise<void> => {
  const events = Array.from({ length: count }, () => ({ id: randomUUID(), type: 'Happened', data: { room, ...data }, metadata: {} }))
  await store.append(`${tag}-${room}`, events, 'any')
}

export const readEmittedEntries = async (
  { projections }: ProjectionTestInstance,
  stream: string,
  options = {},
): Promise<EmittedEvent[]> => {
  const entries: EmittedEvent[] = []
  for await (const entry of projections.readEmitted(stream, options)) {
    entries.push(entry)
  }
  return entries
}
export const readEmittedCounts = async (instance: ProjectionTestInstance, stream: string): Promise<unknown[]> =>
  (await readEmittedEntries(instance, stream)).map(({ data }) => (data as { n: number }).n)
