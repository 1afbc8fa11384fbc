import { randomUUID } from 'node:crypto'
import { getInheritedMetadata } from './engine/inherited-metadata.js'
import type { ResultEmission } from './engine/results.js'
import { toJson } from './engine/state-json.js'
import type { InMemoryLog } from '../log/log.js'
import { viewStream } from '../log/read-log.js'
import type { ProposedEvent } from '../log/record.js'
import type { ProjectionInput } from './source.js'

export interface Emitter {
  /** @throws Error if another writer has appended to a stream that this projection emits to */
  write(cause: ProjectionInput, emissions: readonly ResultEmission[]): void
}

/** Encodes an emitted event. The server stores links as plain text instead of JSON. */
const encodeBody = (log: InMemoryLog, { type, data, linkToLast }: ResultEmission): Pick<ProposedEvent, 'type' | 'data' | 'isJson'> => {
  if (linkToLast !== undefined) {
    return { type, data: Buffer.from(`${log.stream(linkToLast).length - 1}@${linkToLast}`), isJson: false }
  }
  const isLink = type === '$>' || type === '$@'
  return { type, data: Buffer.from(isLink ? String(JSON.parse(data)) : data), isJson: !isLink }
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
      for (const emission of emissions) {
        const { stream, metadata, causeless } = emission
        claimStream(stream)
        const body = encodeBody(log, emission)
        const causalMetadata = causeless ? {} : { ...getInheritedMetadata(cause.event.metadata), ...metadata, $causedBy: cause.event.id }
        const encodedMetadata = Buffer.from(toJson('emitted metadata', { $v, ...cause.positionMetadata, ...causalMetadata }))
        log.append(stream, [{ id: randomUUID(), ...body, metadata: encodedMetadata }], 'any')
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
