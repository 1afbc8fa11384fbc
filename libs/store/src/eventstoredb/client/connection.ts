import { EventStoreDBClient } from '@eventstore/db-client'
import type { Logger } from 'pino'
import { withTimeout } from '#async'
import { ChannelTracker } from './channel-tracker.js'
import { disableGrpcCompression } from './compression.js'
import { enableGrpcConnectionTimeouts } from './connection-timeouts.js'
import { disableGrpcSniForIpAddresses } from './server-name.js'
import { ServerGuard } from './server-guard.js'
import { FileTooLargeError } from '#files'
import { CertificateEncodingError, withUtf8CertificateFiles } from './certificate-files.js'

/** The connection string is unusable. The message explains why, and never contains the password. */
export class InvalidConnectionStringError extends Error {
  override readonly name = 'InvalidConnectionStringError'
}

/** Tells the operator to percent-encode the password, because the client silently truncates a password at the first colon. */
export const passwordEncodingHint = 'In a password, characters such as : % ? @ / must be percent-encoded (a colon as %3A)'

/** Limits how often the client is replaced. Many calls can fail at the same time, and they can all share one new client. */
const minRenewalIntervalMs = 500
const closeTimeoutMs = 3_000

export interface EsdbConnection {
  /** The current client. Do not keep a reference to it, because `renew` may replace it. */
  readonly client: EventStoreDBClient
  /**
   * Whether reads must go to the cluster's leader. A follower then rejects a read with the leader's address, and the client reconnects.
   * During an election, the client connects to any follower, and the events that such a node still lacks would look lost.
   */
  readonly requiresLeader: boolean
  /** The current client's `readStream`, with `requiresLeader` applied. */
  readonly readStream: EventStoreDBClient['readStream']
  /** Aborts when the connection is closed. */
  readonly closing: AbortSignal
  /** Await its `verify` before each attempt to read or append. */
  readonly guard: ServerGuard
  /** Without TLS, a server has no users and no access policy. */
  readonly usesTls: boolean
  /** Replaces the client with a new one. Call this after an error that the client cannot recover from. */
  readonly renew: () => void
  readonly close: () => Promise<void>
}

/**
 * Creates the one client that a store uses for all calls.
 *
 * @param logger Receives the client's warnings about the connection string.
 * @throws InvalidConnectionStringError
 */
export const openEsdbConnection = (connectionString: string, logger?: Logger, requiresLeader = true): EsdbConnection => {
  const closing = new AbortController()
  const channels = new ChannelTracker()
  let client = channels.track(createClient(connectionString, logger))
  let clientCreatedAt = performance.now()
  return {
    get client() {
      return client
    },
    requiresLeader,
    readStream: (stream, options) => client.readStream(stream, { ...options, requiresLeader }),
    closing: closing.signal,
    guard: new ServerGuard(),
    usesTls: usesTls(connectionString),
    renew: () => {
      if (closing.signal.aborted || performance.now() - clientCreatedAt < minRenewalIntervalMs) {
        return
      }
      // Do not dispose of the old client, because its pending calls would then hang forever. They finish on their own.
      client = channels.track(createClient(connectionString))
      clientCreatedAt = performance.now()
    },
    close: async () => {
      closing.abort()
      await withTimeout(closeTimeoutMs, () => client.dispose(), { fallback: undefined })
      channels.closeAll()
    },
  }
}

/** Returns a view of the connection for the guard's own check. */
export const withoutGuard = (connection: EsdbConnection): EsdbConnection => ({
  ...connection,
  get client() {
    return connection.client
  },
  guard: new ServerGuard(),
})

/**
 * Runs `work` and redirects its console warnings to the log. Lines that quote the connection string are removed, because the client warns
 * about an unknown option by printing the whole string, including the password.
 */
const withRedactedWarnings = <T>(connectionString: string, logger: Logger | undefined, work: () => T): T => {
  const globalConsole = globalThis.console
  const originalWarn = globalConsole.warn
  const isQuoteOrUnderline = (line: string): boolean => line.includes(connectionString.trim().replace(/\/+$/, '')) || /^\s*\^+$/.test(line)
  globalConsole.warn = (warning: unknown) => {
    const lines = String(warning).split('\n')
    logger?.warn(`EventStoreDB connection string: ${lines.filter((line) => !isQuoteOrUnderline(line)).join(' ')}`)
  }
  try {
    return work()
  } finally {
    globalConsole.warn = originalWarn
  }
}

const usesTls = (connectionString: string): boolean => !/[?&]tls=false/i.test(connectionString)

const createInvalidError = (problem: string): InvalidConnectionStringError =>
  new InvalidConnectionStringError(`EventStoreDB connection string: ${problem}. Example: esdb://user:password@host:2113?tls=true`)

/**
 * The client does not await its private `handleError`, which in turn awaits any discovery in flight. If a call on the previous connection
 * fails during a discovery that fails too, the unhandled rejection would end the process. The calls that wait for the discovery still get
 * its error.
 */
const catchUnhandledDiscoveryErrors = (client: EventStoreDBClient): EventStoreDBClient => {
  const internals = client as unknown as { handleError: (...args: unknown[]) => Promise<void> }
  const { handleError } = internals
  internals.handleError = (...args) => handleError(...args).catch(() => undefined)
  return client
}

const createClient = (connectionString: string, logger?: Logger): EventStoreDBClient => {
  if (!/^esdb(\+discover)?:\/\//.test(connectionString)) {
    throw createInvalidError('it must begin with esdb:// or esdb+discover://')
  }
  // The client ignores this option and only prints a warning, so the operator who set it would wrongly assume that it works.
  if (/tlsVerifyCert=false/i.test(connectionString)) {
    throw createInvalidError('tlsVerifyCert=false has no effect. Set tlsCAFile to the CA certificate instead')
  }
  // With this option, the client reports the wrong revision for a conflict.
  if (/throwOnAppendFailure=false/i.test(connectionString)) {
    throw createInvalidError('throwOnAppendFailure=false is not supported')
  }
  disableGrpcCompression()
  enableGrpcConnectionTimeouts()
  if (usesTls(connectionString)) {
    disableGrpcSniForIpAddresses()
  }
  try {
    const client = withUtf8CertificateFiles(connectionString, (converted) =>
      withRedactedWarnings(converted, logger, () => EventStoreDBClient.connectionString(converted)),
    )
    return catchUnhandledDiscoveryErrors(client)
  } catch (error) {
    if (error instanceof CertificateEncodingError) {
      throw createInvalidError(error.message)
    }
    if (error instanceof FileTooLargeError) {
      throw createInvalidError(`the file in tlsCAFile, userCertFile, or userKeyFile is ${error.code}`)
    }
    // The client's message is not passed on, because it may quote the connection string and its password.
    const isFileError = error instanceof Error && error.message.includes('certificate')
    throw createInvalidError(
      isFileError ? 'the file in tlsCAFile, userCertFile, or userKeyFile does not exist' : `it cannot be parsed. ${passwordEncodingHint}`,
    )
  }
}

/** Returns true if the connection string has credentials but disables TLS. The client then silently omits the credentials. */
export const hasCredentialsWithoutTls = (connectionString: string): boolean =>
  /^[^:]+:\/\/[^/?]*@/.test(connectionString) && !usesTls(connectionString)
