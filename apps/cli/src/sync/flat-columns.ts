import type { Schemas } from '#client'

interface People {
  readonly actor?: Pick<Schemas['Actor'], 'id'> | undefined
  readonly requestedBy?: Pick<Schemas['Requester'], 'id' | 'onBehalfOf'> | undefined
}

/** BI tools cannot group by a field inside a JSON value, so each of these also gets a column. A table ignores those that it lacks. */
export const toFlatColumns = ({ actor, requestedBy }: People): object => ({
  actorId: actor?.id,
  requestedById: requestedBy?.id,
  onBehalfOf: requestedBy?.onBehalfOf,
})
