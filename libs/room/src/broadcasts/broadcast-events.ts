/** Selects the events of some of a room's broadcasts, so that evidence about them discloses no other broadcast. */
import { precedesRequest } from '../attribution/call-times.js'
import { getOperationId, type Operation } from '../attribution/operation.js'
import { hadBegun } from '../attribution/commands-of-lives.js'
import { getInitialLifecycle } from '../state/emptied-lives.js'
import { groupByRoomLife } from '../state/life-spans.js'
import type { RoomState } from '../state/room-state.js'
import { buildRoomTimeline, summarizeFact } from '../time/timeline.js'

/**
 * Returns the IDs of the facts in these lives, and of the requests and outcomes of their commands.
 * @param state The room's full state.
 */
export const listEventIdsOfLives = (state: RoomState, lives: ReadonlySet<number>): readonly string[] => {
  const { facts, calls, operations } = state
  const timeline = buildRoomTimeline(facts, summarizeFact, getInitialLifecycle(state))
  const spans = groupByRoomLife(timeline)
  const linkedFacts = Map.groupBy(timeline, ({ summary }) => summary.operationId)
  const findLife = (operation: Operation): number | undefined => {
    // A check can run during a later life than its command, unless that command is a create.
    const effect = linkedFacts
      .get(operation.operationId)
      ?.find(({ summary }) => summary.timeSource !== 'observed' || operation.kind === 'create-room')
    const span = effect ? undefined : spans.findLast((candidate) => hadBegun(candidate, operation, operations))
    const lastFact = span?.placed.at(-1)!.fact
    const hadEnded =
      lastFact?.type === 'RoomDestroyed' &&
      lastFact.metadata.operationId !== operation.operationId &&
      precedesRequest(lastFact, operation, operations)
    return hadEnded ? undefined : (effect ?? span)?.life
  }
  const operationIds = new Set(operations.filter((operation) => lives.has(findLife(operation) ?? 0)).map(({ operationId }) => operationId))
  return [
    ...timeline.filter(({ life }) => lives.has(life)).map(({ fact }) => fact.id),
    ...calls.filter((call) => operationIds.has(getOperationId(call)!)).map(({ id }) => id),
  ]
}
