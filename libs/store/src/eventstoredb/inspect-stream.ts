import { BACKWARDS, END, type ResolvedEvent } from '@eventstore/db-client'
import { StreamAccessDeniedError, type EventStore, type EventToAppend, type StreamInspection, type StreamRestriction } from '#store'
import { classifyClientError } from './client-errors.js'
import type { EsdbConnection } from './connection.js'
import { iterateStreamingCall } from './iterate-call.js'
import type { EsdbReader, StreamChange } from './read.js'
import { toMetadataStream } from './recorded-event.js'
import { withRetry } from './retry.js'

interface StreamSettings {
  readonly $maxAge?: unknown
  readonly $maxCount?: unknown
  /** Truncate before: the server hides all lower revisions. */
  readonly $tb?: unknown
  readonly $acl?: { readonly $w?: unknown } | null
}

const idleTimeoutMs = 5_000
/** A soft delete sets `$tb` to the largest 64-bit integer, which is rounded to this number when it is parsed. */
const softDeleteMarker = 2 ** 63
/** The event of the append that tests write access. It is never stored, because no stream has the revision that the append expects. */
const probeEvent: EventToAppend = { id: '0b7f1c0e-3d52-4c59-8a41-6f2d9c5e7b10', type: 'WriteChecked', data: {}, metadata: {} }
const unreachableRevision = 2 ** 52

export interface StreamInspectorDeps {
  readonly connection: EsdbConnection
  readonly reader: EsdbReader
  readonly append: EventStore['append']
  readonly retryForMs: number
}

/** Implements `inspectStream` and `listConfiguredStreams` for EventStoreDB. */
export const createStreamInspector = ({ connection, reader, append, retryForMs }: StreamInspectorDeps) => {
  /** Returns no settings if an ACL hides them. */
  const readSettings = (stream: string): Promise<StreamSettings> =>
    withRetry(connection, retryForMs, async () => {
      const options = { direction: BACKWARDS, fromRevision: END, maxCount: 1 } as const
      const startCall = () => connection.client.readStream(toMetadataStream(stream), options)
      try {
        const [last] = await Array.fromAsync(iterateStreamingCall<ResolvedEvent>(startCall, connection.closing, idleTimeoutMs))
        return (last?.event?.data ?? {}) as StreamSettings
      } catch (error) {
        const kind = classifyClientError(error)
        if (kind !== 'denied' && kind !== 'deleted') {
          throw error
        }
        return {}
      }
    })

  /** An ACL lists roles, and only the server knows which roles the user has. */
  const isWriteDenied = async (stream: string): Promise<boolean> =>
    (await unlessDenied(append(stream, [probeEvent], unreachableRevision))) === undefined

  const findRestriction = async (stream: string, firstRevision: number): Promise<StreamRestriction | undefined> => {
    const { $maxAge, $maxCount, $tb = 0, $acl } = await readSettings(stream)
    if (Number($tb) >= softDeleteMarker) {
      return 'soft-deleted'
    }
    if ($acl?.$w !== undefined && (await isWriteDenied(stream))) {
      return 'read-only'
    }
    if (Number($maxAge) > 0 || Number($maxCount) > 0) {
      return 'limited'
    }
    return firstRevision > 0 || Number($tb) > 0 ? 'truncated' : undefined
  }

  const inspectStream = async (stream: string): Promise<StreamInspection> => {
    const events = await unlessDenied(Array.fromAsync(reader.stream(stream, { limit: 1 })))
    if (!events) {
      return { restriction: 'access-denied', firstRevision: -1 }
    }
    if (reader.isDeleted(stream)) {
      return { restriction: 'hard-deleted', firstRevision: -1 }
    }
    const firstRevision = events[0]?.revision ?? -1
    return { restriction: await findRestriction(stream, firstRevision), firstRevision }
  }

  const listConfiguredStreams = async (prefixes: readonly string[]): Promise<readonly string[]> => {
    const streams = new Set<string>()
    const addIfRestricted = ({ stream, settings }: StreamChange): void => {
      const { $maxAge, $maxCount, $tb, $acl } = (settings ?? {}) as StreamSettings
      // A projection gives each of its output streams an empty ACL, and truncates the stream on a rebuild.
      const isSetByProjection = $acl && Object.keys($acl).length === 0 && Number($tb ?? 0) < softDeleteMarker
      if ($maxAge !== undefined || $maxCount !== undefined || !isSetByProjection) {
        streams.add(stream)
      }
    }
    // The read returns no events, because it selects only metadata streams.
    await Array.fromAsync(reader.log({ prefixes: prefixes.map(toMetadataStream) }, undefined, addIfRestricted))
    return [...streams]
  }

  return { inspectStream, listConfiguredStreams }
}

/** Resolves to undefined if an ACL denies the call. */
const unlessDenied = <Result>(call: Promise<Result>): Promise<Result | undefined> =>
  call.catch((error: unknown) => {
    if (!(error instanceof StreamAccessDeniedError)) {
      throw error
    }
    return undefined
  })
