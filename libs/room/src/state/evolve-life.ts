/** Says what each fact does to the state of a broadcast. */
import type { RecordedFact } from '../events/events.js'
import { isDestroyEventFromReconciliation } from '../time/dated-fact.js'
import { getEarliestChangeTime, getReportedInfo, type RoomTimelineEntry } from '../time/timeline.js'
import type { Life } from './room-state.js'

/** Folds events that are already in chronological order into the state of the room's most recent broadcast. */
export const buildRoomLifeState = (placed: readonly RoomTimelineEntry<RecordedFact>[]): Life | undefined =>
  placed.reduce<Life | undefined>(evolveRoomLife, undefined)

/** Applies a fact to the state of the room's most recent broadcast. Facts must be applied in the order they occurred. */
export const evolveRoomLife = (current: Life | undefined, placed: RoomTimelineEntry<RecordedFact>): Life | undefined => {
  const { fact, beginsLife, afterDestroy } = placed
  if (beginsLife) {
    return applyFact(createLife(placed), placed)
  }
  if (!current) {
    return undefined
  }
  const reportsEnd = fact.type === 'RoomDestroyed' || (fact.type === 'RoomObserved' && !fact.data.exists)
  if (reportsEnd && current.status === 'destroyed') {
    return applyRepeatedEnd(current, fact)
  }
  // A `RoomObserved` event that found no room does not mark the room as destroyed. The accompanying `RoomDestroyed` event does that.
  return afterDestroy || (reportsEnd && fact.type === 'RoomObserved') ? current : applyFact(current, placed)
}

const createLife = ({ fact, at, life }: RoomTimelineEntry<RecordedFact>): Life => ({
  life,
  status: 'active',
  origin: fact.type === 'RoomCreated' ? 'created' : 'observed',
  owner: null,
  admins: [],
  info: {},
  metadata: {},
  createdAt: fact.type === 'RoomCreated' ? at : null,
  updatedAt: at,
  destroyedAt: null,
  destroyCause: null,
  destroyedBy: [],
  statistics: null,
})

/** Events are applied in chronological order, so each reported value replaces the previous value. */
const applyFact = (previous: Life, { fact, summary, at }: RoomTimelineEntry<RecordedFact>): Life => {
  const life = { ...previous, updatedAt: at, owner: summary.to ?? previous.owner, info: { ...previous.info, ...getReportedInfo(fact) } }
  switch (fact.type) {
    case 'RoomMetadataSet':
      return { ...life, metadata: { ...life.metadata, ...fact.data.entries } }
    case 'RoomMetadataDeleted': {
      const { keys } = fact.data
      return { ...life, metadata: Object.fromEntries(Object.entries(life.metadata).filter(([key]) => !keys.includes(key))) }
    }
    case 'RoomAdminsChanged': {
      const others = life.admins.filter((admin) => !fact.data.admins.includes(admin))
      return { ...life, admins: fact.data.change === 'add' ? [...new Set([...others, ...fact.data.admins])].toSorted() : others }
    }
    case 'RoomDestroyed':
      return {
        ...life,
        status: 'destroyed',
        destroyedAt: at,
        ...(isDestroyEventFromReconciliation(summary) && {
          destroyedWithin: { after: getEarliestChangeTime(summary, previous.updatedAt), by: at },
        }),
        destroyCause: fact.data.cause,
        destroyedBy: [fact.id],
        statistics: fact.data.statistics ?? null,
      }
    case 'RoomCreated':
    case 'RoomUpdated':
    case 'OwnerChanged':
    case 'RoomObserved':
      return life
  }
}

/**
 * Applies a destroy event to a room that is already marked as destroyed. If reconciliation detected the destruction first, the callback
 * adds only the cause and statistics.
 */
const applyRepeatedEnd = (life: Life, fact: RecordedFact): Life => {
  const destroyedBy = [...life.destroyedBy, fact.id]
  if (fact.type !== 'RoomDestroyed' || life.destroyCause !== null || fact.data.cause === null) {
    return { ...life, destroyedBy }
  }
  return { ...life, destroyedBy, destroyCause: fact.data.cause, statistics: fact.data.statistics ?? life.statistics }
}
