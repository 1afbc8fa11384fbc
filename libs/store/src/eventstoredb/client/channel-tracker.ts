import type { EventStoreDBClient } from '@eventstore/db-client'
import type * as Grpc from '@grpc/grpc-js'
import { loadClientGrpc } from './client-grpc.js'

const { connectivityState } = loadClientGrpc() as typeof Grpc

/**
 * Closes the gRPC channels of a connection's clients, which the client's own `dispose` leaves open. A channel whose server is down would
 * keep reconnecting. gRPC shares its backoff of up to two minutes with any later channel to that address in the same process.
 */
export class ChannelTracker {
  readonly #channels = new Set<Grpc.Channel>()
  #isClosed = false

  /** Wraps the client's private `createChannel`, which it calls again after each failure. */
  track(client: EventStoreDBClient): EventStoreDBClient {
    const internals = client as unknown as { createChannel: () => Promise<Grpc.Channel> }
    const { createChannel } = internals
    internals.createChannel = async () => {
      const channel = await createChannel()
      this.#add(channel)
      return channel
    }
    return client
  }

  /** Also closes each channel that a discovery in flight creates later. */
  closeAll(): void {
    this.#isClosed = true
    for (const channel of this.#channels) {
      channel.close()
    }
    this.#channels.clear()
  }

  #add(channel: Grpc.Channel): void {
    for (const earlier of this.#channels) {
      if (earlier.getConnectivityState(false) === connectivityState.SHUTDOWN) {
        this.#channels.delete(earlier)
      }
    }
    this.#channels.add(channel)
    if (this.#isClosed) {
      this.closeAll()
    }
  }
}
