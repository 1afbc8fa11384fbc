import { readFileSync } from 'node:fs'
import { connect, type PeerCertificate, type TLSSocket } from 'node:tls'

/** Milliseconds for a server to show its certificate. */
const patienceMs = 3_000

/**
 * Looks at the certificates of the hosts that a connection string names, since the client says of all flaws the same, and of some
 * nothing.
 * @returns what is wrong with the first that is not sound, and the remedy; undefined where nothing is, or no host speaks TLS
 */
export const diagnoseCertificates = async (connectionString: string): Promise<string | undefined> => {
  const [, hosts = '', query = ''] = /^esdb:\/\/(?:.*@)?([^/?]+)\/?\??(.*)$/s.exec(connectionString.trim()) ?? []
  const options = new Map([...new URLSearchParams(query)].map(([name, value]) => [name.toLowerCase(), value]))
  if (options.get('tls') === 'false') {
    return undefined
  }
  const file = options.get('tlscafile')
  const ca = file === undefined ? undefined : readFileSync(file)
  for (const host of hosts.split(',')) {
    const [name = '', port = '2113'] = host.split(':')
    const flaw = await flawOf(name, Number(port), ca)
    if (flaw !== undefined) {
      return flaw
    }
  }
  return undefined
}

const flawOf = (host: string, port: number, ca: Buffer | undefined): Promise<string | undefined> =>
  new Promise((resolve) => {
    // Only looked at: nothing is sent, and the client itself checks what it trusts.
    const socket = connect({ host, port, ca, servername: host, rejectUnauthorized: false, ALPNProtocols: ['h2'], timeout: patienceMs })
    const end = (flaw?: string): void => {
      socket.destroy()
      resolve(flaw)
    }
    socket.once('secureConnect', () => end(describe(host, socket)))
    socket.once('error', () => end()).once('timeout', () => end())
  })

const describe = (host: string, socket: TLSSocket): string | undefined => {
  // Node's types say Error; what it gives is the code.
  const error = socket.authorizationError as unknown as string | Error | undefined
  if (!error) {
    return undefined
  }
  const { valid_to: until, valid_from: from, subjectaltname = 'no name' }: PeerCertificate = socket.getPeerCertificate()
  const at = (time: string) => new Date(time).toISOString()
  if (Date.parse(until) < Date.now()) {
    return `${host}: its certificate was valid until ${at(until)}: renew it`
  }
  if (Date.parse(from) > Date.now()) {
    return `${host}: its certificate is valid from ${at(from)} on: check the clocks`
  }
  const code = typeof error === 'string' ? error : ((error as NodeJS.ErrnoException).code ?? error.message)
  if (/ALTNAME/i.test(code)) {
    return `${host}: its certificate is for ${subjectaltname} and not for this name: use one that it has, or renew it with this one`
  }
  return `${host}: its certificate is not trusted: name the authority with tlsCAFile in the connection string`
}
