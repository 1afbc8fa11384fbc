import type { ProjectionStatus } from './projections.js'

/**
 * Returns the output stream that made a projection fault, if the server's reason names one. That happens after someone has deleted such a
 * stream or written to it.
 */
export const findFaultedOutputStream = ({ status, stateReason }: Pick<ProjectionStatus, 'status' | 'stateReason'>): string | undefined =>
  status === 'Faulted' ? /(?:roomHistory|ownerTrail)-[^\s']+/.exec(stateReason ?? '')?.[0] : undefined
