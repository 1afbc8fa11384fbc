import { ErrorType, isCommandError, type StreamDeletedError } from '@eventstore/db-client'
import { StoreUnavailableError, StreamAccessDeniedError, StreamDeleted } from '#store'
import { passwordEncodingHint } from './connection.js'

/**
 * The meaning of an error from the EventStoreDB client.
 *
 * - `missing`: the stream does not exist.
 * - `deleted`: the stream was permanently deleted.
 * - `tooLarge`: the append exceeds the server's size limit.
 * - `denied`: authentication or authorization failed.
 * - `unavailable`: the outcome is unknown, and the call should be retried.
 * - `stuck`: like `unavailable`, but the client must be replaced first.
 * - `other`: any other error, usually a bug.
 */
export type ClientErrorKind = 'missing' | 'deleted' | 'tooLarge' | 'denied' | 'unavailable' | 'stuck' | 'other'

const kindsByErrorType = new Map<string, ClientErrorKind>([
  [ErrorType.STREAM_NOT_FOUND, 'missing'],
  [ErrorType.STREAM_DELETED, 'deleted'],
  [ErrorType.MAXIMUM_APPEND_SIZE_EXCEEDED, 'tooLarge'],
  [ErrorType.ACCESS_DENIED, 'denied'],
  [ErrorType.NOT_LEADER, 'unavailable'],
  [ErrorType.UNAVAILABLE, 'unavailable'],
  [ErrorType.DEADLINE_EXCEEDED, 'unavailable'],
  [ErrorType.CANCELLED, 'unavailable'],
  [ErrorType.TIMEOUT, 'unavailable'],
])

/** The gRPC codes CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED, ABORTED, INTERNAL (sent during shutdown), and UNAVAILABLE. */
const unavailableCodes = new Set([1, 2, 4, 8, 10, 13, 14])
/** The gRPC codes PERMISSION_DENIED and UNAUTHENTICATED. */
const deniedCodes = new Set([7, 16])
const unauthenticatedCode = 16

/** The server accepts the password but denies every stream. Either it is still starting, or the user has no permissions. */
export class AllStreamsDeniedError extends Error {
  override readonly name = 'AllStreamsDeniedError'
  /** The gRPC status code PERMISSION_DENIED. */
  readonly code = 7
}

/**
 * Classifies a client error by its type, or by its gRPC code if the type is not specific enough. For example, a server that is down causes
 * a plain `Error` with code 14. A server that is shutting down causes an `UnknownError` with code 13.
 */
export const classifyClientError = (error: unknown): ClientErrorKind => {
  if (!(error instanceof Error) || error instanceof TypeError || error instanceof RangeError) {
    return 'other'
  }
  // This error comes from a nested call that has already used up its retries.
  if (error instanceof StoreUnavailableError) {
    return 'other'
  }
  const kind = isCommandError(error) ? kindsByErrorType.get(error.type) : undefined
  if (kind) {
    return kind
  }
  const code: unknown = 'code' in error ? error.code : undefined
  if (typeof code === 'number') {
    if (deniedCodes.has(code)) {
      return 'denied'
    }
    return unavailableCodes.has(code) ? 'unavailable' : 'other'
  }
  if (typeof code === 'string' && code.startsWith('ERR_STREAM')) {
    return 'unavailable'
  }
  if (isCommandError(error)) {
    return error.type === ErrorType.UNKNOWN ? 'unavailable' : 'other'
  }
  // An error without a type or code means that cluster discovery failed or the channel was shut down. The client never recovers from it.
  return 'stuck'
}

/** Returns true if a retry may succeed. */
export const isTransient = (error: unknown): boolean => ['unavailable', 'stuck'].includes(classifyClientError(error))

/** Returns true if the server denied the call for a reason other than a wrong user or password. */
export const isPermissionDenied = (error: unknown): boolean =>
  classifyClientError(error) === 'denied' && (error as { code?: unknown }).code !== unauthenticatedCode

/**
 * Converts a client error that will not be retried to the error that the `EventStore` port documents.
 *
 * @param stream The stream that the call read or appended to, if there was one.
 */
export const translateClientError = (error: unknown, stream?: string): unknown => {
  const createUnavailableError = (problem: string) => new StoreUnavailableError(`EventStoreDB store: ${problem}`, { cause: error })
  switch (classifyClientError(error)) {
    case 'unavailable':
    case 'stuck':
      return createUnavailableError(`the server is not responding. ${diagnoseMisconfiguration(error) ?? defaultConnectionHint}`)
    case 'denied': {
      const problem = `access denied. Check the user and password in the connection string, and the ACLs. The user must be able to read $all and to read and write streams. ${passwordEncodingHint}`
      if (stream === undefined || !isPermissionDenied(error) || error instanceof AllStreamsDeniedError) {
        return createUnavailableError(problem)
      }
      return new StreamAccessDeniedError(stream, `EventStoreDB store: ${problem}. Access was denied for the stream ${stream}`, {
        cause: error,
      })
    }
    case 'deleted':
      return new StreamDeleted((error as StreamDeletedError).streamName, { cause: error })
    case 'tooLarge':
      return new RangeError("EventStoreDB store: the append exceeds the server's size limit (1 MiB)", { cause: error })
    default:
      return error
  }
}

/** Returns true if a call was given up because an ACL denies it, while the server allows other calls. */
export const isDeniedByAcl = (error: unknown): boolean =>
  error instanceof StoreUnavailableError && isPermissionDenied(error.cause) && !(error.cause instanceof AllStreamsDeniedError)

/** Returns true if the server may still be starting: it is not responding, and the error does not suggest a wrong setting. */
export const isServerStarting = (error: unknown): boolean =>
  error instanceof StoreUnavailableError && isTransient(error.cause) && !diagnoseMisconfiguration(error.cause)

/** Returns true if the server's host name did not resolve. Either the name is wrong, or it belongs to a container that is stopped. */
export const isHostUnresolved = (error: unknown): boolean =>
  error instanceof StoreUnavailableError && error.cause instanceof Error && unresolvedHostMessage.test(error.cause.message)

const unresolvedHostMessage = /name resolution failed/i
const defaultConnectionHint = 'Check host, port, tls, and tlsCAFile in the connection string, and make sure that the server is running'

/**
 * Returns a hint about the misconfigured setting, if the error message reveals one. Such messages come from TLS and the operating system.
 * They are unavailable when connecting to a cluster, because the client's node discovery swallows them.
 */
const diagnoseMisconfiguration = (error: unknown): string | undefined => {
  const message = error instanceof Error ? error.message : ''
  if (/certificate/i.test(message)) {
    return 'The server certificate is not trusted. Set tlsCAFile in the connection string to the CA certificate'
  }
  if (/wrong version number/i.test(message)) {
    return 'The server does not use TLS. A server in insecure mode needs tls=false in the connection string'
  }
  if (unresolvedHostMessage.test(message)) {
    return 'The host name could not be resolved. Check the host in the connection string, and that DNS is available'
  }
  return undefined
}
