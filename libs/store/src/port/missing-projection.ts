/** The `stateReason` of a projection that the server does not have. */
export const missingProjectionReason = 'the projection is not deployed'
