import { BACKWARDS, END, type ResolvedEvent } from '@eventstore/db-client'
import {
  StreamAccessDeniedError,
  StreamDeleted,
  type ConfiguredStreamsOptions,
  type RawEventStore,
  type EventToAppend,
  type StreamInspection,
  type StreamRestriction,
} from '#store'
import { isDeniedByAcl } from '../client/client-errors.js'
import type { EsdbConnection } from '../client/connection.js'
import { iterateStreamingCall } from '../client/iterate-call.js'
import type { EsdbReader, StreamChange } from './read.js'
import { toMetadataStream } from './recorded-event.js'
import { withRetry } from '../client/retry.js'

interface StreamSettings {
  readonly $maxAge?: unknown
  readonly $maxCount?: unknown
  /** Short for "truncate before". The server hides all events with a lower revision than this value. */
  readonly $tb?: unknown
  readonly $acl?: { readonly $w?: unknown } | null
}

const idleTimeoutMs = 5_000
/** The value of `$tb` (truncate before) in a soft-deleted stream. It is the largest 64-bit integer, as rounded by JSON parsing. */
const softDeleteMarker = 2 ** 63
/** The event that is appended to test write access. It is never stored, because the append uses an impossible expected revision. */
const probeEvent: EventToAppend = { id: '0b7f1c0e-3d52-4c59-8a41-6f2d9c5e7b10', type: 'WriteChecked', data: {}, metadata: {} }
const unreachableRevision = 2 ** 52

export interface StreamInspectorDeps {
  readonly connection: EsdbConnection
  readonly reader: EsdbReader
  readonly append: RawEventStore['append']
  readonly retryForMs: number
}

/** Implements `inspectStream` and `listConfiguredStreams` for EventStoreDB. */
export const createStreamInspector = ({ connection, reader, append, retryForMs }: StreamInspectorDeps) => {
  /** Reads a stream's settings from its metadata stream. Returns an empty object if access is denied or the stream was deleted. */
  const readSettings = (stream: string): Promise<StreamSettings> =>
    withRetry(connection, retryForMs, async () => {
      const options = { direction: BACKWARDS, fromRevision: END, maxCount: 1 } as const
      const startCall = () => connection.readStream(toMetadataStream(stream), options)
      const [last] = await Array.fromAsync(iterateStreamingCall<ResolvedEvent>(startCall, connection.closing, idleTimeoutMs))
      return (last?.event?.data ?? {}) as StreamSettings
    }).catch((error: unknown) => {
      if (!isDeniedByAcl(error) && !(error instanceof StreamDeleted)) {
        throw error
      }
      return {}
    })

  /** Tests write access by attempting an append. Reading the ACL is not enough, because only the server knows the user's roles. */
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

  const listConfiguredStreams = async (
    prefixes: readonly string[],
    { ignoreProjectionSettings = false }: ConfiguredStreamsOptions = {},
  ): Promise<readonly string[]> => {
    const streams = new Set<string>()
    const addIfRestricted = ({ stream, settings }: StreamChange): void => {
      const { $maxAge, $maxCount, $tb, $acl } = (settings ?? {}) as StreamSettings
      // A projection gives each of its output streams an empty ACL, and truncates the stream on a rebuild.
      const isSetByProjection = $acl && Object.keys($acl).length === 0 && Number($tb ?? 0) < softDeleteMarker
      if (!ignoreProjectionSettings || $maxAge !== undefined || $maxCount !== undefined || !isSetByProjection) {
        streams.add(stream)
      }
    }
    // This read selects only metadata streams, so it yields no events. It passes each settings change to `addIfRestricted` instead.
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
