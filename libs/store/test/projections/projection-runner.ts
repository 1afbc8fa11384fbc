import type { Json, JsonObject, RecordedEvent } from '#store'
import { compileProjection } from '../../src/projections/compile.js'

/** A test event. Fields that do not matter to the test can be omitted. */
export interface ProjectionInputEvent {
  readonly stream?: string
  readonly type?: string
  readonly data?: JsonObject
  readonly metadata?: JsonObject
  readonly id?: string
}

/** Assigns revisions and positions to events, as a store would. */
export const createEventNumberer = (): ((event: ProjectionInputEvent) => RecordedEvent) => {
  const revisions = new Map<string, number>()
  let count = 0
  return ({ stream = 'room-1', type = 'Happened', data = {}, metadata = {}, id = `id-${count}` }) => {
    const revision = (revisions.get(stream) ?? -1) + 1
    revisions.set(stream, revision)
    count += 1
    return { stream, type, data, metadata, id, revision, position: BigInt(count) }
  }
}

/** Runs a projection's source without a store, and collects the events that it emits. */
export const createProjectionRunner = (source: string, name = 'p') => {
  const compile = () => compileProjection({ name, version: 1, emits: true, source })
  const numberEvent = createEventNumberer()
  const emitted: { readonly stream: string; readonly type: string; readonly data: Json }[] = []
  let { run, types } = compile()
  return {
    emitted,
    feed: (...events: readonly ProjectionInputEvent[]): void => {
      const handledEvents = events.map(numberEvent).filter((event) => types.has(event.type))
      for (const { stream, type, body } of run(handledEvents)) {
        emitted.push({ stream, type, data: JSON.parse(JSON.stringify(body)) as Json })
      }
    },
    restart: (): void => void ({ run, types } = compile()),
  }
}
