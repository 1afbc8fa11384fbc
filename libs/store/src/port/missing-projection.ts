/** The `stateReason` of a projection that the server does not have. */
export const missingProjectionReason = 'the projection is not deployed'

export const hangingProjectionRemedy = 'send POST /projections/restart to the EventStoreDB server as an administrator'

/** Returns true for a projection that the server reports as stopping. It accepts no command until it has stopped. */
export const isProjectionStopping = ({ stateReason }: { readonly stateReason: string | null }): boolean =>
  /^the server reports the status \S*(Stopping|Aborting)/.test(stateReason ?? '')
