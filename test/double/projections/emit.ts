import { randomUUID } from 'node:crypto'
import type { JsonObject } from '#store'
import type { InMemoryLog } from '../log/log.js'
import { viewStream } from '../log/read-log.js'
import type { Emission } from './engine.js'
import type { ProjectionInput } from './source.js'

export interface Emitter {
  /** @throws Error if another writer has appended to a stream that this projection emits to */
  write(cause: ProjectionInput, emissions: readonly Emission[]): void
}

/** Returns the metadata that an emitted event inherits from its cause: `$correlationId` as a string, if the cause has one. */
const getInheritedMetadata = ({ $correlationId: correlationId }: JsonObject): JsonObject => {
  if (correlationId === undefined || correlationId === null || correlationId === '') {
    return {}
  }
  return { $correlationId: typeof correlationId === 'string' ? correlationId : JSON.stringify(correlationId, null, 2) }
}

/**
 * Writes the events that one epoch of a projection emits. Its first write to a stream truncates the events of earlier epochs.
 *
 * @param identity the projection's ID, epoch, and version, which are written to the `$v` metadata of each event
 */
export const createEmitter = (
  log: InMemoryLog,
  identity: { readonly projectionId: number; readonly epoch: number; readonly version: number },
): Emitter => {
  const lastWrittenRevisions = new Map<string, number>()
  const $v = `${identity.projectionId}:${identity.epoch}:${identity.version}:4`

  const claimStream = (stream: string): void => {
    const head = log.stream(stream).length - 1
    const lastWrittenRevision = lastWrittenRevisions.get(stream)
    if (lastWrittenRevision === undefined) {
      const lastRecord = viewStream(log, stream).kind === 'missing' ? undefined : log.stream(stream).at(-1)
      const isSameEpoch =
        lastRecord !== undefined && readVersionTag(lastRecord.metadata)?.startsWith(`${identity.projectionId}:${identity.epoch}:`)
      if (lastRecord && readVersionTag(lastRecord.metadata)?.startsWith(`${identity.projectionId}:`) !== true) {
        throw createExternalWriteError(stream, identity.projectionId)
      }
      if (!isSameEpoch) {
        writeMetadata(stream, head + 1)
      }
    } else if (lastWrittenRevision !== head) {
      throw createExternalWriteError(stream, identity.projectionId)
    }
  }
  const writeMetadata = (stream: string, truncateBefore: number): void => {
    const data = Buffer.from(JSON.stringify({ ...(truncateBefore > 0 && { $tb: truncateBefore }), $acl: {} }))
    log.append(`$$${stream}`, [{ id: randomUUID(), type: '$metadata', isJson: true, data, metadata: new Uint8Array() }], 'any')
  }

  return {
    write: (cause, emissions) => {
      const { event, positionMetadata } = cause
      const metadata = Buffer.from(
        JSON.stringify({ $v, ...positionMetadata, ...getInheritedMetadata(event.metadata), $causedBy: event.id }),
      )
      for (const { stream, type, data } of emissions) {
        claimStream(stream)
        log.append(stream, [{ id: randomUUID(), type, isJson: true, data: Buffer.from(data), metadata }], 'any')
        lastWrittenRevisions.set(stream, log.stream(stream).length - 1)
      }
    },
  }
}

const createExternalWriteError = (stream: string, projectionId: number): Error =>
  new Error(`The '${stream}' stream managed by projection ${projectionId} has been written to from the outside.`)

const readVersionTag = (metadata: Uint8Array): string | undefined => {
  try {
    const { $v } = JSON.parse(Buffer.from(metadata).toString('utf8')) as { $v?: unknown }
    return typeof $v === 'string' ? $v : undefined
  } catch {
    return undefined
  }
}
