import { setTimeout as delay } from 'node:timers/promises'
import { EventStoreDBClient } from '@eventstore/db-client'
import type { Logger } from 'pino'

/** Nothing can be reached with such a connection string; the message says what is wrong with it, without its password. */
export class InvalidConnectionString extends Error {
  override readonly name = 'ConnectionStringRefused'
}

/** The client cuts a password at a colon, without a word. */
export const passwordEncodingHint = 'In a password, characters such as : % ? @ / must be percent-encoded (a colon as %3A)'

/** Milliseconds: many calls fail at once, and one new client is enough for all. */
const renewAtMostEvery = 500
/** Milliseconds. */
const maxClosing = 3_000

/** The one client of a store. @param logger gets what the client says of the connection string @throws ConnectionStringRefused */
export const openEsdbConnection = (connectionString: string, logger?: Logger) => {
  const closing = new AbortController()
  let client = openClient(connectionString, logger)
  let madeAt = performance.now()
  return {
    /** Ask for it at each use: it may be replaced. */
    get client(): EventStoreDBClient {
      return client
    },
    closing: closing.signal,
    /** Puts a new client in the place of one that is stuck. */
    renew: (): void => {
      if (closing.signal.aborted || performance.now() - madeAt < renewAtMostEvery) {
        return
      }
      // The old one is left to its calls, which end by themselves: disposing of it would leave them waiting for ever.
      client = openClient(connectionString)
      madeAt = performance.now()
    },
    close: async (): Promise<void> => {
      closing.abort()
      await Promise.race([client.dispose(), delay(maxClosing, undefined, { ref: false })])
    },
  }
}
export type EsdbConnection = ReturnType<typeof openEsdbConnection>

/**
 * Runs what warns on the console, as the client does of an option that it does not know: it quotes the whole connection string, with
 * the password in it, and underlines the place.
 */
const withoutQuotes = <T>(connectionString: string, logger: Logger | undefined, work: () => T): T => {
  const shown = globalThis.console
  const { warn } = shown
  const isQuote = (line: string) => line.includes(connectionString.trim().replace(/\/+$/, '')) || /^\s*\^+$/.test(line)
  shown.warn = (text: unknown) => {
    const lines = String(text).split('\n')
    logger?.warn(`EventStoreDB connection string: ${lines.filter((line) => !isQuote(line)).join(' ')}`)
  }
  try {
    return work()
  } finally {
    shown.warn = warn
  }
}

const openClient = (connectionString: string, logger?: Logger): EventStoreDBClient => {
  const refuse = (why: string): never => {
    throw new InvalidConnectionString(`EventStoreDB connection string: ${why}. Like esdb://user:password@host:2113?tls=true`)
  }
  if (!/^esdb(\+discover)?:\/\//.test(connectionString)) {
    refuse('it must begin with esdb:// or esdb+discover://')
  }
  // Parsed, warned about and ignored by the client: an operator who sets it believes something that is not so.
  if (/tlsVerifyCert=false/i.test(connectionString)) {
    refuse('tlsVerifyCert=false has no effect; name the authority with tlsCAFile')
  }
  // Would report conflicts with a wrong revision.
  if (/throwOnAppendFailure=false/i.test(connectionString)) {
    refuse('throwOnAppendFailure=false is not supported')
  }
  try {
    return withoutQuotes(connectionString, logger, () => EventStoreDBClient.connectionString(connectionString))
  } catch (error) {
    // The client's own message may quote the string, and with it the password.
    const aboutFile = error instanceof Error && error.message.includes('certificate')
    return refuse(
      aboutFile ? 'tlsCAFile, userCertFile or userKeyFile names a file that is not there' : `it cannot be read. ${passwordEncodingHint}`,
    )
  }
}

/** The client leaves credentials away where there is no TLS, without a word. */
export const hasUnsentCredentials = (connectionString: string): boolean =>
  /^[^:]+:\/\/[^/?]*@/.test(connectionString) && /[?&]tls=false/i.test(connectionString)
