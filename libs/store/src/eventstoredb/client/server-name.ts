import { isIP } from 'node:net'
import type { ConnectionOptions } from 'node:tls'
import type * as Grpc from '@grpc/grpc-js'
import { loadClientGrpc } from './client-grpc.js'

/**
 * Returns the TLS server name (SNI) for a host, or undefined for an IP address. RFC 6066 forbids an IP address as a server name, and Node
 * 26 throws an error for it.
 */
export const toServerName = (host: string): string | undefined => (isIP(host) === 0 ? host : undefined)

/** The private part of gRPC's TLS credentials that prepares the options for `tls.connect`. */
interface SecureCredentials {
  _createSecureConnector: (...args: unknown[]) => { readonly connectionOptions?: ConnectionOptions }
}

let isPatched = false

/**
 * Stops gRPC from using an IP address as the TLS server name. Neither gRPC nor the EventStoreDB client has an option for this, and the
 * nodes of a cluster often advertise IP addresses. Node still verifies the certificate, against the `host` option.
 */
export const disableGrpcSniForIpAddresses = (): void => {
  if (isPatched) {
    return
  }
  isPatched = true
  const grpc = loadClientGrpc() as typeof Grpc
  const prototype = Object.getPrototypeOf(grpc.credentials.createSsl()) as SecureCredentials
  const createConnector = prototype._createSecureConnector
  prototype._createSecureConnector = function (...args) {
    const connector = createConnector.apply(this, args)
    const options = connector.connectionOptions
    if (options?.servername !== undefined) {
      options.servername = toServerName(options.servername)
    }
    return connector
  }
}
