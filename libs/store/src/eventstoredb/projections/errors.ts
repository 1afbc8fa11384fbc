import { NotLeaderError } from '@eventstore/db-client'
import { classifyClientError } from '../client-errors.js'

/** The server's reason for not carrying out a request. `Broken`: it holds a text that it cannot even describe. */
export type ProjectionErrorReason = 'NotFound' | 'Conflict' | 'OperationFailed' | 'NotAuthorized' | 'Broken' | 'Off'

/** The ledger starts those of the server's own that it needs. */
const start = 'EVENTSTORE_RUN_PROJECTIONS=All'
const remedies: Partial<Record<ProjectionErrorReason, string>> = {
  Off: `it runs no projections. Start it with ${start}`,
  NotAuthorized: 'the user may not manage projections. Name one of the group $admins or $ops',
  NotFound: 'the projection is not there. Start the service again: it deploys what is missing',
}

/** The server named by `EVENT_STORE_URL` answers, and refuses; the message says what to change. */
export class ProjectionRequestRejected extends Error {
  override readonly name = 'ProjectionsRefused'
  /** gRPC: failed precondition. To ask again gives the same answer. */
  readonly code = 9
  constructor(
    readonly reason: ProjectionErrorReason,
    options?: ErrorOptions,
    why = `the server refuses: ${remedies[reason] ?? `it answers ${reason}. See the server's log`}`,
  ) {
    super(`EVENT_STORE_URL: ${why}`, options)
  }
}

export const isProjectionRejection = (error: unknown, answer: ProjectionErrorReason): boolean =>
  error instanceof ProjectionRequestRejected && error.reason === answer

/** Our projections would silently stand still on such a server. */
export const createProjectionsDisabledError = (why: string): ProjectionRequestRejected =>
  new ProjectionRequestRejected('Off', {}, `${why}. Start the server with ${start}`)

/** @throws ProjectionsRefused where the server answered, else the error as it is */
export const rethrowProjectionError = (error: unknown): never => {
  const answer = getProjectionErrorReason(error)
  throw answer ? new ProjectionRequestRejected(answer, { cause: error }) : error
}

/**
 * Up to 24.2 the answer stands only in the text of an error of code 2 (unknown): "Envelope callback expected Updated,
 * received Conflict instead". Later lines have codes of their own for some: 5 (not found), 6 (exists already).
 */
export const getProjectionErrorReason = (error: unknown): ProjectionErrorReason | undefined => {
  // It has the code of "not found", and is about the server instead of a projection.
  if (!(error instanceof Error) || error instanceof NotLeaderError) {
    return undefined
  }
  const code: unknown = 'code' in error ? error.code : undefined
  const [, received] = /received (NotFound|Conflict|OperationFailed|NotAuthorized) instead/.exec(error.message) ?? []
  if (received) {
    return received as ProjectionErrorReason
  }
  if (code === 2 && error.message.includes('Exception was thrown by handler')) {
    return 'Broken'
  }
  if (code === 5) {
    return 'NotFound'
  }
  if (code === 6) {
    return 'Conflict'
  }
  if (code === 12) {
    return 'Off'
  }
  return classifyClientError(error) === 'denied' ? 'NotAuthorized' : undefined
}
