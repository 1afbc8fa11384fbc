import type { Json } from '#store'
import { getErrorMessage, ProjectionFault } from './fault.js'
import { toJson } from './state-json.js'

/** An event that a handler emitted, before it is assigned an ID and a revision. */
export interface Emission {
  readonly stream: string
  readonly type: string
  /** The serialized JSON body. */
  readonly data: string
  readonly metadata: { readonly [key: string]: Json }
}

/** Creates the globals that handlers call, such as `emit`. Emitted events are buffered until `take()` is called. */
export const createEmitter = (emits: boolean, log: (message: string) => void) => {
  let buffer: Emission[] = []

  const bufferEmission = (stream: unknown, type: string, data: string, metadata: Emission['metadata']): void => {
    if (!emits) {
      throw new ProjectionFault('the projection emits, but is not allowed to (emits: false)')
    }
    buffer.push({ stream: requireString('stream', stream), type, data, metadata })
  }

  const globals: Record<string, (...args: unknown[]) => void> = {
    emit: (...args) => {
      if (args.length < 3) {
        throw new ProjectionFault('emit() takes stream, type and body')
      }
      const [stream, type, body, metadata] = args
      // EventStoreDB ignores the metadata if there are more than four arguments.
      const extraMetadata = args.length === 4 ? parseMetadata(metadata) : {}
      bufferEmission(stream, requireString('event type', type), toJson('emitted body', requireObject('emitted body', body)), extraMetadata)
    },
    linkTo: (...args) => {
      if (args.length !== 2 && args.length !== 3) {
        throw new ProjectionFault('linkTo() takes stream, event and perhaps metadata')
      }
      const { sequenceNumber, streamId } = requireObject('event', args[1]) as { sequenceNumber?: unknown; streamId?: unknown }
      if (typeof sequenceNumber !== 'number' || typeof streamId !== 'string') {
        throw new ProjectionFault(`Invalid link to event ${String(sequenceNumber)}@${String(streamId)}`)
      }
      bufferEmission(args[0], '$>', JSON.stringify(`${sequenceNumber}@${streamId}`), args.length === 3 ? parseMetadata(args[2]) : {})
    },
    linkStreamTo: (...args) => {
      if (args.length !== 2) {
        throw new ProjectionFault('linkStreamTo() takes two arguments; EventStoreDB throws on a third')
      }
      bufferEmission(args[0], '$@', JSON.stringify(requireString('linked stream', args[1])), {})
    },
    copyTo: () => undefined,
    log: (...args) => {
      if (args.length > 0) {
        log(args.map((arg) => (typeof arg === 'object' && arg !== null ? stringifyForLog(arg) : String(arg))).join(' ,'))
      }
    },
  }

  const take = (): Emission[] => {
    const emissions = buffer
    buffer = []
    return emissions
  }

  return { globals, take }
}

const requireString = (label: string, value: unknown): string => {
  if (typeof value !== 'string' || value.trim() === '') {
    throw new ProjectionFault(`${label}: a text that is not blank was expected`)
  }
  return value
}

const requireObject = (label: string, value: unknown): object => {
  if (typeof value !== 'object' || value === null) {
    throw new ProjectionFault(`${label}: object expected`)
  }
  return value
}

const parseMetadata = (value: unknown): Emission['metadata'] =>
  JSON.parse(toJson('emitted metadata', requireObject('metadata', value))) as Emission['metadata']

const stringifyForLog = (value: object): string => {
  try {
    return JSON.stringify(value)
  } catch (error) {
    return getErrorMessage(error)
  }
}
