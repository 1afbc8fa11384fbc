import { userInfo } from 'node:os'
import { Client } from 'pg'
import { UserError } from '../run-command.js'

const defaultConnectTimeoutSeconds = 10
/** The driver reads the other `PG*` variables itself. */
const tlsParameters = ['sslmode', 'sslrootcert', 'sslcert', 'sslkey']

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

/** Connects as `psql` does. By default, the connection uses TLS if the server offers it. */
export const connectToPostgres = async (url: string): Promise<Client> => {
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

  const connect = async (sslMode: string): Promise<Client> => {
    parameters.set('sslmode', sslMode)
    const client = new Client({
      connectionString: `${base}?${parameters}`,
      connectionTimeoutMillis: 1000 * (Number(process.env['PGCONNECT_TIMEOUT']) || defaultConnectTimeoutSeconds),
      fallback_application_name: 'room-ledger sync',
      keepAlive: true,
      keepAliveInitialDelayMillis: 30_000,
    })
    // If an idle connection is lost, the next query reports it.
    client.on('error', () => undefined)
    try {
      await client.connect()
      return client
    } catch (error) {
      void client.end()
      throw error
    }
  }

  const sslMode = parameters.get('sslmode') ?? (parameters.get('ssl') === 'true' ? 'require' : 'prefer')
  if (sslMode !== 'prefer' && sslMode !== 'allow') {
    return connect(sslMode)
  }
  return connect('prefer').catch((error: Error) => {
    if (!error.message.includes('does not support SSL')) {
      throw error
    }
    return connect('disable')
  })
}
