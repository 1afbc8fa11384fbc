import { NotLeaderError } from '@eventstore/db-client'
import { classifyClientError } from './client-errors.js'

/**
 * Why a projection request failed. `Broken` means that the server cannot report the status of the deployed projection. `Off` means that
 * projections are disabled on the server, or that the `$by_category` system projection did not start.
 */
export type ProjectionErrorReason = 'NotFound' | 'Conflict' | 'OperationFailed' | 'NotAuthorized' | 'Broken' | 'Off'

/** The only server setting that is required. The service enables the `$by_category` system projection itself. */
const runProjectionsSetting = 'EVENTSTORE_RUN_PROJECTIONS=All'
const explanations: Partial<Record<ProjectionErrorReason, string>> = {
  Off: `projections are disabled. Start the server with ${runProjectionsSetting}`,
  NotAuthorized: 'the user may not manage projections. Connect as a member of the group $admins or $ops',
  NotFound: 'the projection does not exist. Restart the service to deploy it',
}

const explainRejection = (reason: ProjectionErrorReason): string =>
  `the server rejected the request: ${explanations[reason] ?? `${reason}. See the server's log`}`

/** The server at `EVENT_STORE_URL` is reachable but rejected a projection request. The message says what to change. */
export class ProjectionRequestRejectedError extends Error {
  override readonly name = 'ProjectionRequestRejectedError'
  /** The gRPC status code FAILED_PRECONDITION, which keeps the error from being classified as transient. */
  readonly code = 9
  constructor(
    readonly reason: ProjectionErrorReason,
    options?: ErrorOptions,
    explanation = explainRejection(reason),
  ) {
    super(`EVENT_STORE_URL: ${explanation}`, options)
  }
}

export const isProjectionRejection = (error: unknown, reason: ProjectionErrorReason): boolean =>
  error instanceof ProjectionRequestRejectedError && error.reason === reason

/** Creates the error thrown when the server is configured so that projections cannot process events. */
export const createProjectionsDisabledError = (problem: string): ProjectionRequestRejectedError =>
  new ProjectionRequestRejectedError('Off', {}, `${problem}. Start the server with ${runProjectionsSetting}`)

/** Throws `ProjectionRequestRejectedError` if the error is a rejection by the server. Otherwise, rethrows the error unchanged. */
export const rethrowProjectionError = (error: unknown): never => {
  const reason = getProjectionErrorReason(error)
  throw reason ? new ProjectionRequestRejectedError(reason, { cause: error }) : error
}

/** The gRPC status codes NOT_FOUND, ALREADY_EXISTS, and UNIMPLEMENTED. */
const reasonsByGrpcCode = new Map<unknown, ProjectionErrorReason>([
  [5, 'NotFound'],
  [6, 'Conflict'],
  [12, 'Off'],
])

/**
 * Extracts the reason why the server rejected a projection request. Servers up to 24.2 use gRPC code 2 (UNKNOWN) and put the reason in the
 * message, such as "Envelope callback expected Updated, received Conflict instead". Later versions use codes 5 and 6 for some reasons.
 */
export const getProjectionErrorReason = (error: unknown): ProjectionErrorReason | undefined => {
  // NotLeaderError also has the code NOT_FOUND, but it concerns the node and not a projection.
  if (!(error instanceof Error) || error instanceof NotLeaderError) {
    return undefined
  }
  const code: unknown = 'code' in error ? error.code : undefined
  const [, reasonInMessage] = /received (NotFound|Conflict|OperationFailed|NotAuthorized) instead/.exec(error.message) ?? []
  if (reasonInMessage) {
    return reasonInMessage as ProjectionErrorReason
  }
  if (code === 2 && error.message.includes('Exception was thrown by handler')) {
    return 'Broken'
  }
  return reasonsByGrpcCode.get(code) ?? (classifyClientError(error) === 'denied' ? 'NotAuthorized' : undefined)
}
