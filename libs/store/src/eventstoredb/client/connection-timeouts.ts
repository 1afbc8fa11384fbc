import type { Socket } from 'node:net'
import type { ChannelCredentials, ChannelOptions } from '@grpc/grpc-js'
import { withTimeout } from '#async'
import { loadClientGrpc } from './client-grpc.js'

/**
 * The limit for the TCP, TLS, and HTTP/2 handshakes together. It exceeds the time after which a read counts as stalled, so that a command
 * that cannot connect gives up after one attempt. The discovery that follows can lose another 5 s on the same node.
 */
const handshakeTimeoutMs = 7_000

/** The client's default for both `keepAliveInterval` and `keepAliveTimeout`, with which it takes up to 20 s to notice a frozen node. */
const clientKeepaliveMs = 10_000
/** Most of the 10 s goes to the timeout, so that a busy server has time to respond. */
const keepaliveIntervalMs = 2_000
const keepaliveTimeoutMs = 8_000

interface SecureConnector {
  readonly waitForReady: () => Promise<void>
  readonly connect: (socket: Socket) => Promise<unknown>
}

/** Before version 1.13, gRPC passes its credentials in place of the connector. The project that installs us can have such a version. */
type ConnectorOrCredentials = SecureConnector | ChannelCredentials

/** The private part of gRPC that opens a connection. */
interface TransportModule {
  readonly Http2SubchannelConnector: {
    readonly prototype: { connect: (address: unknown, connector: ConnectorOrCredentials, options: ChannelOptions) => Promise<unknown> }
  }
}

let isPatched = false

/**
 * Makes gRPC close a connection to a node that does not respond. Its calls then fail as unavailable, and the client looks for the leader
 * again. A server that is merely slow responds to pings, and keeps its connection.
 *
 * The operating system accepts connections for a frozen process. gRPC waits for such a handshake forever, sends no pings during it, and
 * keeps the socket even after its channel is closed. Neither gRPC nor the EventStoreDB client has an option for this.
 */
export const enableGrpcConnectionTimeouts = (): void => {
  if (isPatched) {
    return
  }
  isPatched = true
  const { prototype } = (loadClientGrpc('/build/src/transport.js') as TransportModule).Http2SubchannelConnector
  const { connect } = prototype
  prototype.connect = async function (address, connector, options) {
    const failure = new AbortController()
    const abortableConnector = 'waitForReady' in connector ? closeSocketOnAbort(connector, failure.signal) : connector
    try {
      return await withTimeout(handshakeTimeoutMs, () => connect.call(this, address, abortableConnector, shortenKeepalive(options)))
    } catch (error) {
      failure.abort()
      throw error
    }
  }
}

const closeSocketOnAbort = (connector: SecureConnector, signal: AbortSignal): SecureConnector => ({
  waitForReady: () => connector.waitForReady(),
  connect: async (socket) => {
    // The TCP handshake can finish after the timeout. gRPC closes the socket if this function throws.
    signal.throwIfAborted()
    signal.addEventListener('abort', () => socket.destroy())
    return connector.connect(socket)
  },
})

/** Keeps the values of a connection string that changes either of the client's defaults. */
const shortenKeepalive = (options: ChannelOptions): ChannelOptions => {
  if (options['grpc.keepalive_time_ms'] !== clientKeepaliveMs || options['grpc.keepalive_timeout_ms'] !== clientKeepaliveMs) {
    return options
  }
  return { ...options, 'grpc.keepalive_time_ms': keepaliveIntervalMs, 'grpc.keepalive_timeout_ms': keepaliveTimeoutMs }
}
