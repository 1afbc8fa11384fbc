import type { EventStoreDBClient } from '@eventstore/db-client'
import services from '@eventstore/db-client/generated/streams_grpc_pb.js'
import type { StreamsClient } from '@eventstore/db-client/generated/streams_grpc_pb.js'

type Metadata = NonNullable<Parameters<StreamsClient['read']>[1]>
type CallOptions = NonNullable<Parameters<StreamsClient['read']>[2]>

/** Private methods of the client. They will not change: `package.json` pins the last version published under this package name. */
interface ClientInternals {
  GRPCStreamCreator<Call>(
    client: typeof StreamsClient,
    name: string,
    create: (client: StreamsClient) => Call,
    cache?: WeakMap<StreamsClient, Call>,
  ): () => Promise<Call>
  callArguments(base: { requiresLeader: boolean }, options: { deadline: number }): [Metadata, CallOptions]
}

/**
 * Prepares a gRPC call without a deadline, using the client's own connection and credentials.
 *
 * @param openCalls caches the call while it is open, so that it is reused. A cached call requires the leader: a follower node ends it with
 * the leader's address, and the client reconnects there. Without this parameter, any node can serve the call.
 * @returns a function that starts the call
 */
export const prepareStreamingCall = <Call>(
  client: EventStoreDBClient,
  name: string,
  create: (grpc: StreamsClient, metadata: Metadata, options: CallOptions) => Call,
  openCalls?: WeakMap<StreamsClient, Call>,
): (() => Promise<Call>) => {
  const internals = client as unknown as ClientInternals
  return internals.GRPCStreamCreator(
    services.StreamsClient,
    name,
    (grpc) => create(grpc, ...internals.callArguments({ requiresLeader: openCalls !== undefined }, { deadline: Infinity })),
    openCalls,
  )
}
