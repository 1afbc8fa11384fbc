import { once } from 'node:events'
import { isIP } from 'node:net'
import { connect } from 'node:tls'
import { openTunnel } from './probe-tunnel.js'

const timeoutMs = 5_000
const unknownAuthorityCodes = /SELF_SIGNED_CERT|UNABLE_TO_GET_ISSUER_CERT|UNABLE_TO_VERIFY_LEAF_SIGNATURE/

export interface ServerCertificate {
  readonly issuer: string
  readonly expiresAt: Date
  /** The error code, if this process does not accept the certificate. */
  readonly problem: string | undefined
}

/**
 * Reads a server's certificate, even an invalid one. It sends nothing after the TLS handshake.
 * @throws Error if the server cannot be reached
 */
export const inspectCertificate = async (target: string, proxyUrl: string | undefined): Promise<ServerCertificate> => {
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
    const { issuer, validToDate } = socket.getPeerX509Certificate()!
    const problem = socket.authorized ? undefined : String(socket.authorizationError)
    return { issuer: issuer.replaceAll('\n', ', '), expiresAt: validToDate, problem }
  } finally {
    socket.on('error', () => undefined).destroy()
  }
}

/**
 * Returns the issuer of a server's certificate if this process does not trust that issuer.
 * @throws Error if the server cannot be reached
 */
export const findUnknownAuthority = async (target: string, proxyUrl: string | undefined): Promise<string | undefined> => {
  const { issuer, problem = '' } = await inspectCertificate(target, proxyUrl)
  return unknownAuthorityCodes.test(problem) ? issuer : undefined
}
