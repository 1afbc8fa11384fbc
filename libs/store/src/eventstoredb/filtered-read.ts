import type { EventStoreDBClient, ResolvedEvent } from '@eventstore/db-client'
import { convertGrpcEvent } from '@eventstore/db-client/dist/utils/convertGrpcEvent.js'
import { ReadStream } from '@eventstore/db-client/dist/streams/utils/ReadStream.js'
import shared from '@eventstore/db-client/generated/shared_pb.js'
import streams from '@eventstore/db-client/generated/streams_pb.js'
import type { ReadReq as Request } from '@eventstore/db-client/generated/streams_pb.js'
import services from '@eventstore/db-client/generated/streams_grpc_pb.js'
import { prepareStreamingCall } from './streaming-call.js'

export interface LogRange {
  readonly direction: 'forwards' | 'backwards'
  /** Inclusive forwards, exclusive backwards. Left out: the beginning forwards, the end backwards. */
  readonly from?: bigint
  readonly limit: number | 'live'
  /** Left out, none, or an empty one among them: every stream that fits the pattern. */
  readonly prefixes?: readonly string[] | undefined
  /** Regular expression of .NET for names of streams. Default: every stream but the system's. */
  readonly pattern?: string
}

/**
 * Reads the log, filtered by the server. The protocol has it, and so has every server since 20.6, but the client's own
 * `readAll` sends "no filter" whatever it is given.
 */
export const readLogFiltered = (client: EventStoreDBClient, range: LogRange): ReadStream<ResolvedEvent> => {
  const request = requestOf(range)
  const create = prepareStreamingCall(client, 'readAllFiltered', (grpc, metadata, options) => grpc.read(request, metadata, options))
  return new ReadStream<ResolvedEvent>(create, convertGrpcEvent, {})
}

/** Stands for any message, whatever is in it. */
const message = new streams.ReadResp().setEvent(new streams.ReadResp.ReadEvent())
/** First byte of the message `caught_up` (field 8), which servers from 23.10 on send right after they have confirmed a subscription. */
const caughtUpTag = 0x42
const toNews = (bytes: Buffer) => (bytes[0] === caughtUpTag ? new streams.ReadResp() : message)

/**
 * Says that the log has grown, once for each new event and now and then besides, from now on and without end. Nothing
 * of an event is unpacked: a follower that wants it reads it.
 */
export const subscribeToLogGrowth = (client: EventStoreDBClient): ReadStream<true> => {
  const request = requestOf({ direction: 'backwards', limit: 'live' })
  const { path, requestSerialize } = services.StreamsService.read
  const create = prepareStreamingCall(client, 'listenToLog', (grpc, metadata, options) =>
    grpc.makeServerStreamRequest(path, requestSerialize, toNews, request, metadata, options),
  )
  return new ReadStream<true>(create, () => true, {})
}

/** How many events the server looks at in one go. */
const searchWindow = 500

const requestOf = ({ direction, from, limit, prefixes = [], pattern = '^[^$]' }: LogRange): Request => {
  const { Options } = streams.ReadReq
  const all = new Options.AllOptions()
  if (from !== undefined) {
    all.setPosition(new Options.Position().setCommitPosition(String(from)).setPreparePosition(String(from)))
  } else if (direction === 'forwards') {
    all.setStart(new shared.Empty())
  } else {
    all.setEnd(new shared.Empty())
  }

  const expression = new Options.FilterOptions.Expression()
  if (prefixes.length > 0 && !prefixes.includes('')) {
    expression.setPrefixList([...prefixes])
  } else {
    expression.setRegex(pattern)
  }
  const filter = new Options.FilterOptions().setStreamIdentifier(expression).setMax(searchWindow).setCheckpointintervalmultiplier(1)

  const uuid = new Options.UUIDOption().setString(new shared.Empty())
  const options = new Options().setAll(all).setUuidOption(uuid).setFilter(filter)
  if (limit === 'live') {
    options.setSubscription(new Options.SubscriptionOptions())
  } else {
    options.setReadDirection(direction === 'forwards' ? 0 : 1).setCount(String(limit))
  }
  return new streams.ReadReq().setOptions(options)
}
