import type { ServiceError } from '@grpc/grpc-js'
import { Metadata, status } from '@grpc/grpc-js'

/** The gRPC status and trailers that end a failed call. The client maps them to its error classes. */
export type Failure = ServiceError

const createFailure = (code: status, details: string, trailers: Readonly<Record<string, string>> = {}): Failure => {
  const metadata = new Metadata()
  for (const [key, value] of Object.entries(trailers)) {
    metadata.set(key, value)
  }
  return Object.assign(new Error(details), { code, details, metadata })
}

export const isFailure = (error: unknown): error is Failure => error instanceof Error && 'code' in error && 'metadata' in error

export const failures = {
  notLeader: (host: string, port: number) =>
    createFailure(status.NOT_FOUND, 'Leader info available', {
      exception: 'not-leader',
      'leader-endpoint-host': host,
      'leader-endpoint-port': String(port),
    }),
  unavailable: () => createFailure(status.UNAVAILABLE, 'Server Is Not Ready'),
  cancelled: () => createFailure(status.CANCELLED, 'Call was cancelled by the server'),
  deadline: () => createFailure(status.DEADLINE_EXCEEDED, 'Deadline exceeded'),
  timeout: (message: string) => createFailure(status.ABORTED, `Operation timed out: ${message}`),
  stopping: () => createFailure(status.INTERNAL, 'Received RST_STREAM with code 2 (Internal server error)'),
  accessDenied: () => createFailure(status.PERMISSION_DENIED, 'Access Denied', { exception: 'access-denied' }),
  unauthenticated: () => createFailure(status.UNAUTHENTICATED, 'Received HTTP status code 401'),
  streamDeleted: (stream: string) =>
    createFailure(status.FAILED_PRECONDITION, `Event stream '${stream}' is deleted.`, {
      exception: 'stream-deleted',
      'stream-name': stream,
    }),
  wrongExpectedVersion: (operation: string, stream: string, expected: string, actual: number) =>
    createFailure(
      status.FAILED_PRECONDITION,
      `${operation} failed due to WrongExpectedVersion. Stream: ${stream}, Expected version: ${expected}, Actual version: ${actual}`,
      { exception: 'wrong-expected-version', 'stream-name': stream, 'expected-version': expected, 'actual-version': String(actual) },
    ),
  maximumAppendSize: (size: number) =>
    createFailure(status.INVALID_ARGUMENT, `Maximum Append Size of ${size} Exceeded.`, {
      exception: 'maximum-append-size-exceeded',
      'maximum-append-size': String(size),
    }),
  invalid: (message: string) => createFailure(status.INVALID_ARGUMENT, message),
  unknown: (message: string) => createFailure(status.UNKNOWN, message),
}
