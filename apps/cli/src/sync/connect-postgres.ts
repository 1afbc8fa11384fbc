import { userInfo } from 'node:os'
import { getCACertificates } from 'node:tls'
import { Client } from 'pg'
import readPasswordFile from 'pgpass'
import { withTimeout } from '#async'
import { UserError } from '../common/run-command.js'

const defaultConnectTimeoutSeconds = 10
const disconnectTimeoutMs = 2_000
/** The driver reads the other `PG*` variables itself. */
const tlsParameters = ['sslmode', 'sslrootcert', 'sslcert', 'sslkey']
const sslModes = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full']

/** The URL can contain a password, so no error repeats it. */
export const assertPostgresUrl = (url: string): void => {
  // libpq allows a user without a host, which the URL standard does not.
  const parsed = URL.parse(url.replace('@/', '@localhost/'))
  if (!/^postgres(ql)?:\/\//.test(url) || !parsed || url.includes('#') || parsed.pathname.includes('@')) {
    throw new UserError(
      '--to must be a URL such as postgres://USER@HOST/DATABASE. Put the password in PGPASSWORD, or percent-encode its special characters.',
    )
  }
}

/** The driver would wait forever for a silent server to close its side. */
export const disconnectFromPostgres = async (client: Client): Promise<void> => {
  await withTimeout(disconnectTimeoutMs, () => client.end(), { fallback: undefined })
  client.connection.stream.destroy()
}

/**
 * Connects as `psql` does. By default, the connection uses TLS if the server offers it.
 * @param timeoutMs Replaces the user's `connect_timeout`.
 */
export const connectToPostgres = async (url: string, timeoutMs?: number): Promise<Client> => {
  const [base, query] = url.split(/\?(.*)/s) as [string, string?]
  const parameters = new URLSearchParams(query)
  for (const name of tlsParameters) {
    const value = parameters.get(name) ?? process.env[`PG${name.toUpperCase()}`]
    if (value) {
      parameters.set(name, value)
    }
  }
  if (!base.includes('@') && !parameters.has('user')) {
    parameters.set('user', process.env['PGUSER'] || userInfo().username)
  }
  parameters.set('uselibpqcompat', 'true')
  // The driver would open a file of this name.
  const usesSystemRoots = parameters.get('sslrootcert') === 'system'
  if (usesSystemRoots) {
    parameters.delete('sslrootcert')
  }
  const timeoutSeconds = Number(parameters.get('connect_timeout') ?? process.env['PGCONNECT_TIMEOUT']) || defaultConnectTimeoutSeconds

  const connect = async (sslMode: string): Promise<Client> => {
    parameters.set('sslmode', sslMode)
    const client = new Client({
      connectionString: `${base}?${parameters}`,
      connectionTimeoutMillis: timeoutMs ?? 1000 * timeoutSeconds,
      enableChannelBinding: parameters.get('channel_binding') === 'require',
      keepAlive: true,
      keepAliveInitialDelayMillis: 30_000,
    })
    // The driver's own use of the password file is deprecated. The connection string would replace this option of the constructor.
    if (!client.password) {
      Object.assign(client, { password: (connection: object) => new Promise((resolve) => readPasswordFile(connection, resolve)) })
    }
    if (usesSystemRoots) {
      // The connection string would replace an `ssl` option of the constructor.
      Object.assign(client.ssl, { ca: [...getCACertificates('default'), ...getCACertificates('system')] })
    }
    // If an idle connection is lost, the next query reports it.
    client.on('error', () => undefined)
    try {
      await client.connect()
      return client
    } catch (error) {
      void disconnectFromPostgres(client)
      throw error
    }
  }

  const sslMode = parameters.get('sslmode') ?? (parameters.get('ssl') === 'true' ? 'require' : 'prefer')
  if (!sslModes.includes(sslMode)) {
    throw new Error(`sslmode must be one of ${sslModes.join(', ')}`)
  }
  if (usesSystemRoots && sslMode !== 'disable') {
    // Anyone can get a certificate from a public authority, so only the host name proves anything.
    return connect('verify-full')
  }
  if (sslMode !== 'prefer' && sslMode !== 'allow') {
    return connect(sslMode)
  }
  const [firstMode, secondMode] = sslMode === 'allow' ? ['disable', 'prefer'] : ['prefer', 'disable']
  return connect(firstMode).catch(async (error: Error) => {
    if (!isTransportRejected(error)) {
      throw error
    }
    return connect(secondMode).catch((secondError: Error) => {
      throw lacksTls(secondError) ? error : secondError
    })
  })
}

const lacksTls = ({ message }: Error): boolean => message.includes('does not support SSL')

/** `pg_hba.conf` rejects a connection with the code 28000, and can have different rules with and without TLS. */
const isTransportRejected = (error: Error): boolean => lacksTls(error) || (error as { readonly code?: string }).code === '28000'
