import { once } from 'node:events'
import { isIP } from 'node:net'
import { connect } from 'node:tls'
import { openTunnel } from './probe-tunnel.js'

const timeoutMs = 5_000
const unknownAuthorityCodes = /SELF_SIGNED_CERT|UNABLE_TO_GET_ISSUER_CERT|UNABLE_TO_VERIFY_LEAF_SIGNATURE/

/**
 * Returns the issuer of a server's certificate if this process does not trust that issuer. It sends nothing after the TLS handshake.
 * @throws Error if the server cannot be reached
 */
export const findUnknownAuthority = async (target: string, proxyUrl: string | undefined): Promise<string | undefined> => {
  const { hostname, port } = new URL(target)
  const host = hostname.replaceAll(/[[\]]/g, '')
  const tunnel = proxyUrl === undefined ? undefined : await openTunnel(proxyUrl, target)
  const socket = connect({
    host,
    port: Number(port || 443),
    servername: isIP(host) ? undefined : host,
    socket: tunnel?.socket,
    // Node's error for a rejected certificate does not include the issuer.
    rejectUnauthorized: false,
  })
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(timeoutMs) })
    const isUnknown = unknownAuthorityCodes.test(String(socket.authorizationError))
    return isUnknown ? socket.getPeerX509Certificate()?.issuer.replaceAll('\n', ', ') : undefined
  } finally {
    socket.on('error', () => undefined).destroy()
  }
}
