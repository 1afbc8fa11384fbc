import type { JsonObject, RecordedEvent } from '#store'
import type { InMemoryLog } from '../log/log.js'
import { resolveLink } from '../log/read-log.js'
import type { LogRecord } from '../log/record.js'

/** An event to feed to a projection, with its position in the server's format. */
export interface ProjectionInput {
  readonly event: RecordedEvent
  /** For example, `$ce-room: 12`. */
  readonly position: string
  /** The position metadata for events emitted in response to this one. */
  readonly positionMetadata: JsonObject
}

/** Converts a log record to a projection's input. Returns undefined if the record is not JSON or is outside the projection's source. */
export const toProjectionInput = (log: InMemoryLog, category: string, record: LogRecord): ProjectionInput | undefined => {
  const { stream, revision } = record
  if (stream !== `$ce-${category}`) {
    return undefined
  }
  const { event } = resolveLink(log, record)
  return event && createInput(event, `${stream}: ${revision}`, { $s: { [stream]: revision } })
}

const createInput = (record: LogRecord, sourcePosition: string, positionMetadata: JsonObject): ProjectionInput | undefined => {
  const data = parseJson(record.data)
  if (!record.isJson || data === undefined) {
    return undefined
  }
  const { id, type, stream, revision, position } = record
  return {
    event: { id, type, stream, revision, position, data, metadata: parseJson(record.metadata) ?? {} },
    position: sourcePosition,
    positionMetadata,
  }
}

const parseJson = (bytes: Uint8Array): JsonObject | undefined => {
  try {
    return JSON.parse(Buffer.from(bytes).toString('utf8')) as JsonObject
  } catch {
    return undefined
  }
}
