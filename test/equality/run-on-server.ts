import type { EventStoreDBClient, ResolvedEvent } from '@eventstore/db-client'
import { ErrorType, isCommandError } from '@eventstore/db-client'
import { expect } from 'vitest'
import type { Json, JsonObject } from '#store'
import type { useProjectionWorkbench } from '../../libs/store/test/eventstoredb/projections/workbench.js'
import type { ProjectionOutput, EmittedEntry, ProjectionScenario, RemoveStream } from './scenario.js'

/** Runs the projection on a server, which is either the test double or a real EventStoreDB. */
export const runOnServer = async (
  workbench: ReturnType<typeof useProjectionWorkbench>,
  scenario: ProjectionScenario,
): Promise<ProjectionOutput> => {
  const { definition, before, steps, outputs, partitions } = scenario
  const { store, projections } = await workbench.openInstance(definition)
  const client = workbench.openRawClient()
  const remove: RemoveStream = async (stream, mode) => {
    await (mode === 'deleted' ? client.deleteStream(stream) : client.tombstoneStream(stream))
  }
  await before?.(store, remove)
  await projections.start()
  let faulted = false
  const isCaughtUpOrFaulted = async (): Promise<boolean> => {
    const [status] = await projections.status()
    faulted = status?.status === 'Faulted'
    return faulted || status?.caughtUp === true
  }
  for (const step of steps) {
    await step(store, remove)
    await expect.poll(isCaughtUpOrFaulted, { timeout: 200_000, interval: 25 }).toBe(true)
    if (faulted) {
      break
    }
  }
  const emitted: Record<string, EmittedEntry[]> = {}
  for (const stream of outputs) {
    emitted[stream] = await readEntries(client, stream)
  }
  const states: Record<string, unknown> = {}
  // The server may be unable to return the state of a faulted projection.
  for (const partition of faulted ? [] : partitions) {
    states[partition] = await client.getProjectionState(definition.name, { partition, deadline: 3_000 })
  }
  return { faulted, emitted, states }
}

/** Reads with the raw client, because the adapter hides a projection's own streams and the contents of link events. */
const readEntries = async (client: EventStoreDBClient, stream: string): Promise<EmittedEntry[]> => {
  const entries: EmittedEntry[] = []
  try {
    for await (const { event } of client.readStream(stream) as AsyncIterable<ResolvedEvent>) {
      entries.push(toEntry(event!))
    }
  } catch (error) {
    if (!(error instanceof Error && isCommandError(error)) || error.type !== ErrorType.STREAM_NOT_FOUND) {
      throw error
    }
  }
  return entries
}

/** Removes the metadata that the server adds for its own use. The body of a link event is plain text. */
const toEntry = ({ type, data, metadata }: NonNullable<ResolvedEvent['event']>): EmittedEntry => {
  const { $v: _version, $s: _sources, ...rest } = (metadata ?? {}) as JsonObject
  return { type, data: data instanceof Uint8Array ? Buffer.from(data).toString('utf8') : (data as Json), metadata: rest }
}
