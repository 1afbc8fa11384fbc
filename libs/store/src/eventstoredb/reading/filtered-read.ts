import type { EventStoreDBClient, ResolvedEvent } from '@eventstore/db-client'
import { convertGrpcEvent } from '@eventstore/db-client/dist/utils/convertGrpcEvent.js'
import { ReadStream } from '@eventstore/db-client/dist/streams/utils/ReadStream.js'
import shared from '@eventstore/db-client/generated/shared_pb.js'
import streams from '@eventstore/db-client/generated/streams_pb.js'
import type { ReadReq as ReadRequest, ReadResp as ReadResponse } from '@eventstore/db-client/generated/streams_pb.js'
import services from '@eventstore/db-client/generated/streams_grpc_pb.js'
import { prepareStreamingCall, type CallTarget } from '../client/streaming-call.js'

export interface LogRange {
  readonly direction: 'forwards' | 'backwards'
  /**
   * The position to start from. A forward read includes this position, and starts at the beginning of the log by default. A backward read
   * excludes this position, and starts at the end of the log by default.
   */
  readonly from?: bigint | undefined
  readonly limit: number | 'live'
  /** Stream name prefixes. If the list is absent, is empty, or contains an empty string, `pattern` is used instead. */
  readonly prefixes?: readonly string[] | undefined
  /** A .NET regular expression for stream names. Default: all streams except system streams. */
  readonly pattern?: string
}

/**
 * Reads the log with a server-side filter. The protocol and every server since 20.6 support this, but the client's own `readAll` always
 * sends "no filter", whatever its options.
 */
export const readLogFiltered = (target: CallTarget, range: LogRange): ReadStream<ResolvedEvent> => {
  const request = buildReadRequest(range)
  const startCall = prepareStreamingCall(target, 'readAllFiltered', (grpc, metadata, options) => grpc.read(request, metadata, options))
  return new ReadStream<ResolvedEvent>(startCall, convertGrpcEvent, {})
}

/** A constant that replaces each subscription message, so that the messages do not have to be deserialized. */
const placeholderEvent = new streams.ReadResp().setEvent(new streams.ReadResp.ReadEvent())
/** The first byte of a `caught_up` message (field 8). Servers since 23.10 send one right after they confirm a subscription. */
const caughtUpTag = 0x42
const toNotification = (bytes: Buffer): ReadResponse => (bytes[0] === caughtUpTag ? new streams.ReadResp() : placeholderEvent)

const userStreamsAndTheirMetadata = String.raw`^(\$\$)?[^$]`

/**
 * Subscribes to the end of the log, and emits `true` for each new event or change to a stream's settings. Spurious notifications are
 * possible. The notifications contain no events, so subscribers must read the log themselves.
 */
export const subscribeToLogGrowth = (client: EventStoreDBClient): ReadStream<true> => {
  const request = buildReadRequest({ direction: 'backwards', limit: 'live', pattern: userStreamsAndTheirMetadata })
  const { path, requestSerialize } = services.StreamsService.read
  const startCall = prepareStreamingCall({ client, requiresLeader: true }, 'listenToLog', (grpc, metadata, options) =>
    grpc.makeServerStreamRequest(path, requestSerialize, toNotification, request, metadata, options),
  )
  return new ReadStream<true>(startCall, () => true, {})
}

/** How many events the server scans at a time while it filters. */
const searchWindow = 500

const buildReadRequest = ({ direction, from, limit, prefixes = [], pattern = '^[^$]' }: LogRange): ReadRequest => {
  const { Options } = streams.ReadReq
  const start = new Options.AllOptions()
  if (from !== undefined) {
    start.setPosition(new Options.Position().setCommitPosition(String(from)).setPreparePosition(String(from)))
  } else if (direction === 'forwards') {
    start.setStart(new shared.Empty())
  } else {
    start.setEnd(new shared.Empty())
  }

  const expression = new Options.FilterOptions.Expression()
  if (prefixes.length > 0 && !prefixes.includes('')) {
    expression.setPrefixList([...prefixes])
  } else {
    expression.setRegex(pattern)
  }
  const filter = new Options.FilterOptions().setStreamIdentifier(expression).setMax(searchWindow).setCheckpointintervalmultiplier(1)

  const uuid = new Options.UUIDOption().setString(new shared.Empty())
  const options = new Options().setAll(start).setUuidOption(uuid).setFilter(filter)
  if (limit === 'live') {
    options.setSubscription(new Options.SubscriptionOptions())
  } else {
    options
      .setReadDirection(direction === 'forwards' ? Options.ReadDirection.FORWARDS : Options.ReadDirection.BACKWARDS)
      .setCount(String(limit))
  }
  return new streams.ReadReq().setOptions(options)
}
