import type { ProjectionStatus } from './projections.js'

/**
 * Returns the name of the output stream that caused a projection to fault, if the server's error message includes it. Such a fault occurs
 * after another program deletes an output stream or writes to it.
 */
export const findFaultedOutputStream = ({ status, stateReason }: Pick<ProjectionStatus, 'status' | 'stateReason'>): string | undefined =>
  status === 'Faulted' ? /(?:[a-z\d]+\.)?(?:roomHistory|ownerTrail)-[^\s']+/.exec(stateReason ?? '')?.[0] : undefined
