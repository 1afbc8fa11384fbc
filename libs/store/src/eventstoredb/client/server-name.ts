import { isIP } from 'node:net'
import tls, { type ConnectionOptions } from 'node:tls'

/** Returns the TLS server name (SNI) for a host, or undefined for an IP address, which RFC 6066 forbids and Node rejects. */
export const toServerName = (host: string): string | undefined => (isIP(host) === 0 ? host : undefined)

/** Node verifies the certificate against `host` if there is no server name. */
const moveAddressToHost = (argument: unknown): unknown => {
  const options = argument as ConnectionOptions | undefined
  return isIP(options?.servername ?? '') === 0 ? argument : { ...options, host: options!.servername, servername: undefined }
}

let isPatched = false

/**
 * Stops gRPC from using an IP address as the TLS server name. Neither gRPC nor the EventStoreDB client has an option for this, and the
 * nodes of a cluster often advertise IP addresses. Every version of gRPC calls `tls.connect`, which changes only where it would throw.
 */
export const disableGrpcSniForIpAddresses = (): void => {
  if (isPatched) {
    return
  }
  isPatched = true
  const { connect } = tls
  tls.connect = (...args: unknown[]) => Reflect.apply(connect, tls, args.map(moveAddressToHost))
}
