import type { DatabaseSync } from 'node:sqlite'
import { packJson, packTime } from '#index/projectors'
import {
  buildRoomTimeline,
  getInitialLifecycle,
  isImported,
  isRequest,
  summarizeFact,
  type RecordedFact,
  type RoomEvent,
  type RoomState,
} from '#room'
import type { ActivityItem, StoredAction } from './activity.js'
import type { RoomChange, TableWriter } from '../common/room-change.js'

/** Maintains the `actions` and `people` tables. Call it after the room's operations are written. */
export const createActivityWriter = (db: DatabaseSync): TableWriter => {
  const insertAction = db.prepare(
    'INSERT OR IGNORE INTO actions (room_id, revision, person, at, operation_id, view) VALUES (?, ?, ?, ?, ?, ?)',
  )
  const deleteActions = db.prepare('DELETE FROM actions WHERE room_id = ? AND revision = ?')
  const insertPerson = db.prepare('INSERT OR IGNORE INTO people (person) VALUES (?)')
  const selectOwnRequest = db.prepare(
    `SELECT 1 FROM operations WHERE operation_id = ? AND ? IN (requested_by, requester_name, on_behalf_of)`,
  )

  return (change) => {
    const { roomId } = change
    const people = new Set<string>()
    const write = (event: RoomEvent, at: string, person: string, role: ActivityItem['role'], operationId?: string): void => {
      const action = [event.type, event.id, role, Number(isImported(event))] as StoredAction
      insertAction.run(roomId, event.revision, person, packTime(at), operationId ?? null, packJson(action))
      people.add(person)
    }

    const { outdated, added } = compareFacts(change)
    for (const { revision } of outdated) {
      deleteActions.run(roomId, revision)
    }
    for (const [fact, at] of added) {
      const { actor, operationId } = fact.metadata
      const isListedAsRequest = operationId !== undefined && selectOwnRequest.get(operationId, actor.id) !== undefined
      if (actor.kind !== 'system' && !isListedAsRequest) {
        write(fact, at, actor.id, 'actor', operationId)
      }
    }
    for (const request of findNewRequests(change)) {
      const { operationId, requestedBy } = request.data
      write(request, request.metadata.occurredAt, requestedBy.id, 'requester', operationId)
      if (requestedBy.name !== undefined) {
        write(request, request.metadata.occurredAt, requestedBy.name, 'requester', operationId)
      }
      if (requestedBy.onBehalfOf !== undefined) {
        write(request, request.metadata.occurredAt, requestedBy.onBehalfOf, 'on-behalf-of', operationId)
      }
    }
    for (const person of people) {
      insertPerson.run(person)
    }
  }
}

/** Returns the request of each new operation. A request that was stored twice counts once. */
const findNewRequests = ({ state, previous }: RoomChange) => {
  const newRequestIds = new Set(state.operations.slice(previous?.operations.length).map(({ requestEventId }) => requestEventId))
  return state.calls
    .slice(previous?.calls.length)
    .filter(isRequest)
    .filter(({ id }) => newRequestIds.delete(id))
}

type TimedFact = readonly [fact: RecordedFact, at: string]

/** Finds the facts whose rows must be deleted or written. A destroy can change the time of a create in the same second. */
const compareFacts = ({ state, previous }: RoomChange): { outdated: readonly RecordedFact[]; added: readonly TimedFact[] } => {
  const knownFacts = previous?.facts ?? []
  const newFacts = state.facts.slice(knownFacts.length)
  const wereAppended = knownFacts.every((fact, index) => fact === state.facts[index])
  if (wereAppended && newFacts.every(({ type }) => type !== 'RoomCreated' && type !== 'RoomDestroyed')) {
    return { outdated: [], added: newFacts.map((fact) => [fact, fact.metadata.occurredAt]) }
  }
  const before = new Map(previous && getEffectiveTimes(previous))
  const after = new Map(getEffectiveTimes(state))
  return {
    outdated: knownFacts.filter((fact) => after.get(fact) !== before.get(fact)),
    added: [...after].filter(([fact, at]) => before.get(fact) !== at),
  }
}

const getEffectiveTimes = (state: RoomState): readonly TimedFact[] =>
  buildRoomTimeline(state.facts, summarizeFact, getInitialLifecycle(state)).map(({ fact, at }) => [fact, at])
