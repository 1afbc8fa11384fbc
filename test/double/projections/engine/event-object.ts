import type { RecordedEvent } from '#store'
import { ProjectionFault } from './fault.js'

/** Parses JSON into a value that belongs to the projection's realm. */
export type RealmJsonParser = (json: string) => unknown

/** Creates the read-only event that a handler receives. `body`, `data`, and `metadata` are parsed on first access. */
export const createEventObject = (event: RecordedEvent, category: string | null, partition: string, parse: RealmJsonParser): object => {
  const bodyRaw = lazy(() => JSON.stringify(event.data))
  const metadataRaw = lazy(() => JSON.stringify(event.metadata))
  const body = lazy(() => parse(bodyRaw()))
  const metadata = lazy(() => parse(metadataRaw()))
  const object = {
    partition,
    streamId: event.stream,
    eventId: event.id,
    eventType: event.type,
    sequenceNumber: event.revision,
    isJson: true,
    category,
    get bodyRaw() {
      return bodyRaw()
    },
    get metadataRaw() {
      return metadataRaw()
    },
    get body() {
      return body()
    },
    get data() {
      return body()
    },
    get metadata() {
      return metadata()
    },
  }
  for (const name of ['created', 'linkMetadataRaw', 'linkMetadata']) {
    Object.defineProperty(object, name, { get: () => throwUnsupportedProperty(name) })
  }
  return Object.freeze(object)
}

const throwUnsupportedProperty = (name: string): never => {
  throw new ProjectionFault(`event.${name} is not known to this engine`)
}

const lazy = <T>(compute: () => T): (() => T) => {
  let cached: { value: T } | undefined
  return () => (cached ??= { value: compute() }).value
}
