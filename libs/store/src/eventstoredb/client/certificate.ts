import { connect, type PeerCertificate, type TLSSocket } from 'node:tls'
import { readSmallFile } from '#files'
import { decodeText } from '#formats'
import { toServerName } from './server-name.js'

const handshakeTimeoutMs = 3_000

/**
 * Inspects the certificate of each host in a connection string. This is needed because the client gives the same message for most
 * certificate problems, and does not report others at all.
 *
 * @returns The problem with the first invalid certificate and how to fix it, or undefined if there is none or no host uses TLS.
 */
export const diagnoseCertificates = async (connectionString: string): Promise<string | undefined> => {
  const [, hosts = '', query = ''] = /^esdb:\/\/(?:.*@)?([^/?]+)\/?\??(.*)$/s.exec(connectionString.trim()) ?? []
  const options = new Map([...new URLSearchParams(query)].map(([name, value]) => [name.toLowerCase(), value]))
  if (options.get('tls') === 'false') {
    return undefined
  }
  const caFile = options.get('tlscafile')
  const ca = caFile === undefined ? undefined : decodeText(readSmallFile(caFile))
  for (const host of hosts.split(',')) {
    const [, hostname = '', port = '2113'] = /^\[?(.*?)\]?(?::(\d+))?$/.exec(host) ?? []
    const problem = await diagnoseHost(hostname, Number(port), ca)
    if (problem !== undefined) {
      return problem
    }
  }
  return undefined
}

const diagnoseHost = (host: string, port: number, ca: string | undefined): Promise<string | undefined> =>
  new Promise((resolve) => {
    // Accepting any certificate is safe here, because this socket sends no data. The real client does its own verification.
    const socket = connect({
      host,
      port,
      ca,
      servername: toServerName(host),
      rejectUnauthorized: false,
      ALPNProtocols: ['h2'],
      timeout: handshakeTimeoutMs,
    })
    const finish = (problem?: string): void => {
      socket.destroy()
      resolve(problem)
    }
    socket.once('secureConnect', () => finish(describeCertificateProblem(host, socket)))
    socket.once('error', () => finish()).once('timeout', () => finish())
  })

const describeCertificateProblem = (host: string, socket: TLSSocket): string | undefined => {
  // Node's types declare an Error, but the actual value is the error code.
  const error = socket.authorizationError as unknown as string | Error | undefined
  if (!error) {
    return undefined
  }
  const { valid_to: validTo, valid_from: validFrom, subjectaltname: names = 'none' }: PeerCertificate = socket.getPeerCertificate()
  if (Date.parse(validTo) < Date.now()) {
    return `The certificate of ${host} expired at ${new Date(validTo).toISOString()}. Renew it`
  }
  if (Date.parse(validFrom) > Date.now()) {
    return `The certificate of ${host} is not valid until ${new Date(validFrom).toISOString()}. Check the system clock`
  }
  const code = typeof error === 'string' ? error : ((error as NodeJS.ErrnoException).code ?? error.message)
  if (/ALTNAME/i.test(code)) {
    return `The certificate of ${host} does not match that host name (valid names: ${names}). Use a valid name, or reissue the certificate`
  }
  return `The certificate of ${host} is not trusted. Set tlsCAFile in the connection string to the CA certificate`
}
