import services from '@eventstore/db-client/generated/streams_grpc_pb.js'
import type { StreamsClient } from '@eventstore/db-client/generated/streams_grpc_pb.js'
import type { EsdbConnection } from './connection.js'

export type CallTarget = Pick<EsdbConnection, 'client' | 'requiresLeader'>

type Metadata = NonNullable<Parameters<StreamsClient['read']>[1]>
type CallOptions = NonNullable<Parameters<StreamsClient['read']>[2]>

/**
 * Private methods of the EventStoreDB client. They will not change, because `package.json` pins the client package to its final release.
 */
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
 * @param openCalls A cache of open calls, so that they can be reused.
 * @returns A function that starts the call.
 */
export const prepareStreamingCall = <Call>(
  { client, requiresLeader }: CallTarget,
  name: string,
  create: (grpc: StreamsClient, metadata: Metadata, options: CallOptions) => Call,
  openCalls?: WeakMap<StreamsClient, Call>,
): (() => Promise<Call>) => {
  const internals = client as unknown as ClientInternals
  return internals.GRPCStreamCreator(
    services.StreamsClient,
    name,
    (grpc) => create(grpc, ...internals.callArguments({ requiresLeader }, { deadline: Infinity })),
    openCalls,
  )
}
