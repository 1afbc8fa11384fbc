import { getFactInitiator, getOwnerBefore, getRejectedIds } from '../attribution/initiator.js'
import { isImported, type RecordedFact } from '../events/events.js'
import type { RoomState } from '../state/room-state.js'
import { getAnomalyTimes, toAnomalySearchInput, type AnomalySearchInput } from './search-input.js'

/**
 * Finds the owner changes and endings that neither the owner, nor a command, nor the vendor has caused. `owner` lost the room. The result
 * includes trusted accounts, because their list can change at any time.
 */
export const findOutsideActions = ({ placed, operations }: AnomalySearchInput) => {
  const rejectedIds = getRejectedIds(operations)
  const ownersByLife = new Map<number, string | undefined>()
  return placed.flatMap(({ fact, summary, life, afterDestroy }) => {
    const lastOwner = ownersByLife.get(life)
    ownersByLife.set(life, afterDestroy ? lastOwner : (summary.to ?? lastOwner))
    const { id, type, metadata } = fact
    if (getFactInitiator(fact, lastOwner, rejectedIds.has(metadata.operationId)) !== 'other') {
      return []
    }
    const owner = getOwnerBefore(fact) ?? lastOwner
    return [
      {
        life,
        ...getAnomalyTimes(fact),
        type,
        actor: metadata.actor,
        ...(owner !== undefined && { owner }),
        ...(fact.type === 'OwnerChanged' && { newOwner: fact.data.to }),
        ...(isImported(fact) && { imported: true as const }),
        eventIds: [id],
      },
    ]
  })
}

/** Returns the actor of each selected fact that is an outside action, and was not imported. */
export const findOutsideActors = (state: RoomState, isSelected: (fact: RecordedFact) => boolean): readonly string[] => {
  // Most callbacks are ruled out without a timeline. An account can turn out to be an outsider once the owner is known.
  const candidates = state.facts.filter((fact) => {
    const { type, metadata } = fact
    const isAction = (type === 'OwnerChanged' || type === 'RoomDestroyed') && isSelected(fact) && !isImported(fact)
    return isAction && metadata.actor.id !== getOwnerBefore(fact) && getFactInitiator(fact, undefined, true) !== 'system'
  })
  const rejectedIds = candidates.length > 0 ? getRejectedIds(state.operations) : undefined
  const ids = candidates.flatMap(({ id, metadata: { operationId } }) =>
    operationId === undefined || rejectedIds!.has(operationId) ? id : [],
  )
  const actions = ids.length > 0 ? findOutsideActions(toAnomalySearchInput(state)) : []
  return actions.filter(({ eventIds }) => ids.includes(eventIds[0]!)).map(({ actor }) => actor.id)
}
