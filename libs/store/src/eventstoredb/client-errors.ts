import { ErrorType, isCommandError, type StreamDeletedError } from '@eventstore/db-client'
import { StoreUnavailable, StreamDeleted } from '#store'
import { passwordEncodingHint } from './connection.js'

/**
 * The meaning of an error of the client.
 * `deleted`: the stream, for good. `away`: the outcome is unknown, ask again. `stuck`: the same, and the client itself must be replaced. `defect`: anything else.
 */
export type ClientErrorKind = 'missing' | 'deleted' | 'tooLarge' | 'denied' | 'away' | 'stuck' | 'defect'

const faultOfType = new Map<string, ClientErrorKind>([
  [ErrorType.STREAM_NOT_FOUND, 'missing'],
  [ErrorType.STREAM_DELETED, 'deleted'],
  [ErrorType.MAXIMUM_APPEND_SIZE_EXCEEDED, 'tooLarge'],
  [ErrorType.ACCESS_DENIED, 'denied'],
  [ErrorType.NOT_LEADER, 'away'],
  [ErrorType.UNAVAILABLE, 'away'],
  [ErrorType.DEADLINE_EXCEEDED, 'away'],
  [ErrorType.CANCELLED, 'away'],
  [ErrorType.TIMEOUT, 'away'],
])

/** gRPC status codes: cancelled, unknown, deadline, exhausted, aborted, internal (a server that stops), unavailable. */
const awayCodes = new Set([1, 2, 4, 8, 10, 13, 14])
const deniedCodes = new Set([7, 16])

/**
 * Goes by the gRPC code where the class says too little: a dead server gives a plain `Error` of code 14, one that stops
 * an `UnknownError` of code 13.
 */
export const classifyClientError = (error: unknown): ClientErrorKind => {
  if (!(error instanceof Error) || error instanceof TypeError || error instanceof RangeError) {
    return 'defect'
  }
  // It is what the port promises: there was no more patience.
  if (error instanceof StoreUnavailable) {
    return 'defect'
  }
  const byType = isCommandError(error) ? faultOfType.get(error.type) : undefined
  if (byType) {
    return byType
  }
  const code: unknown = 'code' in error ? error.code : undefined
  if (typeof code === 'number') {
    return deniedCodes.has(code) ? 'denied' : awayCodes.has(code) ? 'away' : 'defect'
  }
  if (typeof code === 'string' && code.startsWith('ERR_STREAM')) {
    return 'away'
  }
  if (isCommandError(error)) {
    return error.type === ErrorType.UNKNOWN ? 'away' : 'defect'
  }
  // Neither: the discovery of a cluster failed, or the channel was shut. The client remembers such a failure for good.
  return 'stuck'
}

/** True if asking again may help. */
export const isTransient = (error: unknown): boolean => ['away', 'stuck'].includes(classifyClientError(error))

/** The error as the port promises it, once there is no more patience. */
export const translateClientError = (error: unknown): unknown => {
  const unavailable = (why: string) => new StoreUnavailable(`EventStoreDB store: ${why}`, { cause: error })
  switch (classifyClientError(error)) {
    case 'away':
    case 'stuck':
      return unavailable(`no server answers. ${unreachable(error)}`)
    case 'denied':
      return unavailable(
        `access denied. Check user and password in the connection string, and the ACLs: the user has to read $all, and to read and write the streams. ${passwordEncodingHint}`,
      )
    case 'deleted':
      return new StreamDeleted((error as StreamDeletedError).streamName, { cause: error })
    case 'tooLarge':
      return new RangeError('EventStoreDB store: an append above the size limit of the server (1 MiB)', { cause: error })
    default:
      return error
  }
}

/** True if nobody answers, for no reason that a setting could remove: the server may only not be up yet. */
export const isServerStarting = (error: unknown): boolean =>
  error instanceof StoreUnavailable && isTransient(error.cause) && !misfit(error.cause)

const unreachable = (error: unknown): string =>
  misfit(error) ?? 'Check host, port, tls and tlsCAFile in the connection string, and that the server runs'

/**
 * Names the setting and the remedy for a server that cannot be reached, as far as the client's own words say: they come
 * from TLS and from the system, and the discovery of a cluster swallows them.
 */
const misfit = (error: unknown): string | undefined => {
  const words = error instanceof Error ? error.message : ''
  if (/certificate/i.test(words)) {
    return 'Its certificate is not trusted: name the authority with tlsCAFile in the connection string'
  }
  if (/wrong version number/i.test(words)) {
    return 'It does not speak TLS: a server that is started insecure needs tls=false in the connection string'
  }
  if (/name resolution failed/i.test(words)) {
    return 'The host name is not known: check it in the connection string'
  }
  return undefined
}
