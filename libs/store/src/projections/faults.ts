import { StreamAccessDeniedError } from '#store'
import type { ProjectionStatus } from './projections.js'

/**
 * Returns the name of the output stream that caused a projection to fault, if the server's error message includes it. Such a fault occurs
 * after another program deletes an output stream or writes to it.
 */
export const findFaultedOutputStream = ({ status, stateReason }: Pick<ProjectionStatus, 'status' | 'stateReason'>): string | undefined =>
  status === 'Faulted' ? /(?:[a-z\d]+\.)?(?:roomHistory|ownerTrail)-[^\s']+/.exec(stateReason ?? '')?.[0] : undefined

/**
 * Returns true if a deployment cannot succeed until an operator changes the server's settings or the user's permissions. It recognizes a
 * `ProjectionRequestRejectedError` by its reason, because importing the class would load the EventStoreDB driver.
 */
export const isProjectionSetupError = (error: Error): boolean =>
  error instanceof StreamAccessDeniedError || ('reason' in error && (error.reason === 'Off' || error.reason === 'NotAuthorized'))
