import {
  buildRoomTimeline,
  compareStrings,
  foldOperations,
  getEndingAuthor,
  getInitiator,
  getOwnerTrailItems,
  getReportedOwners,
  isFact,
  isRequest,
  isRequestOrOutcome,
  parseRoomStreamName,
  sortAndDeduplicate,
  summarizeFact,
  toInMemoryFact,
  toOwnerChange,
  ownerFactTypes,
  unknownActor,
  type Operation,
  type OwnerTrailItem,
  type RecordedFact,
  type Request,
  type RoomEvent,
} from '#room'
import { getField, getTypeLimit, type ExportFilter } from '../../event-filter.js'
import type { ExportRow } from '../format.js'
import type { LedgerStatement, RoomOwners, StatedOwnerChange, StatedOwnership } from '../statement.js'
import type { ComparedLines } from './comparison/compare-checkpoint.js'
import type { VerifierMessage } from './messages.js'
import { parseRoomEvent } from './parse-line.js'
import { applyStatedEnds, findTakedowns, type ListedTakedown } from './takedowns.js'
import { createRowMarker, type MarkedRow, type MarkerContext } from './comparison/row-marks.js'

/** Bounds the verifier's memory. A larger export is still verified, but its owner changes are not listed. */
const defaultMaxEvents = 100_000

const requestTypes: readonly string[] = ['OwnerChangeRequested', 'RoomDestructionRequested']

const appendTo = <Item>(itemsByRoom: Map<string, Item[]>, roomId: string, item: Item): void => {
  const items = itemsByRoom.get(roomId) ?? []
  items.push(item)
  itemsByRoom.set(roomId, items)
}

type RequestData = Request['data']

interface Room {
  readonly roomId: string
  readonly facts: readonly RecordedFact[]
  readonly operations: readonly Operation[]
}

export interface ListedOwnerChange extends StatedOwnerChange, MarkedRow, Partial<Pick<OwnerTrailItem, 'from' | 'actor' | 'initiator'>> {
  readonly request?: RequestData | undefined
  /** The fact that named the previous owner, if the export has it. */
  readonly previousEventId?: string | undefined
}

export interface OwnerSummary {
  /** Oldest first. Undefined if there are too many events. */
  readonly changes: readonly ListedOwnerChange[] | undefined
  /** Oldest first. Undefined if there are too many events, or if the export's filter leaves out every destroy. */
  readonly takedowns?: readonly ListedTakedown[] | undefined
  /** The owners that the ledger states. Otherwise the owner trail, if the export is of one room and skips none of its facts. */
  readonly owners: readonly (StatedOwnership & MarkedRow)[]
  /** In an export of all rooms, the ownerships that have a remark. */
  readonly markedOwners?: readonly (StatedOwnership & MarkedRow & { readonly roomId: string })[]
  /** From the first creation to the last destroy, if the export has one room's whole trail. An unknown or open end is omitted. */
  readonly trailPeriod?: Omit<RoomOwners, 'items'> | undefined
  /** True if the export has no fact that names an owner. */
  readonly isEmpty?: boolean
  /** Says why `changes` may be incomplete. */
  readonly limitation: VerifierMessage | undefined
}

/** Collects the events that name owners, and lists the owner changes and takedowns that they show. It uses the ledger's own rules. */
export const createOwnerChangeCollector = (maxEvents = defaultMaxEvents) => {
  const factsByRoom = new Map<string, RecordedFact[]>()
  const linesByFact = new Map<RoomEvent, number>()
  const requestsByOperation = new Map<string | undefined, { readonly data: RequestData; readonly line: number }>()
  const callsByRoom = new Map<string, RoomEvent[]>()
  let eventCount = 0

  const createMarkerContext = (comparison: ComparedLines, filter: ExportFilter): MarkerContext => ({
    comparison,
    hasAllRequests: hasWholeTrails(filter) && filter.to === undefined && getTypeLimit(filter) === undefined,
    getLine: (fact) => linesByFact.get(fact)!,
    findRequestLine: (operationId) => requestsByOperation.get(operationId)?.line,
  })

  return {
    add: (content: ExportRow['content'], line: number): void => {
      const isOutcome = isRequestOrOutcome(content) && requestsByOperation.has(getField(content.data, 'operationId') as string)
      const isRelevant = ownerFactTypes.has(content.type) || requestTypes.includes(content.type) || isOutcome
      const event = isRelevant && eventCount <= maxEvents ? parseRoomEvent(content) : undefined
      if (!event) {
        return
      }
      eventCount += Number(!isOutcome || isRequest(event))
      const roomId = parseRoomStreamName(content.stream)
      if (isFact(event)) {
        const data = { ...getReportedOwners(event), ...(event.type === 'RoomDestroyed' && { cause: event.data.cause }) }
        const fact = toInMemoryFact({ ...event, data } as RecordedFact)
        appendTo(factsByRoom, roomId, fact)
        linesByFact.set(fact, line)
        return
      }
      if (isRequest(event)) {
        // Only the first request counts, so that an appended copy cannot replace the requester or the reason.
        if (requestsByOperation.has(event.data.operationId)) {
          return
        }
        requestsByOperation.set(event.data.operationId, { data: event.data, line })
      }
      appendTo(callsByRoom, roomId, event)
    },

    /** @param statement Its owners, and its changes that no callback reported, replace those that the events show. */
    summarize: (filter: ExportFilter, statement: LedgerStatement = {}, comparison?: ComparedLines): OwnerSummary => {
      const [unreported, statedOwners] = [statement.unreportedChanges, statement.owners?.items]
      if (eventCount > maxEvents) {
        return { changes: undefined, owners: statedOwners ?? [], limitation: { code: 'too-many-owners', values: { limit: maxEvents } } }
      }
      const rooms = [...factsByRoom].map(([roomId, allFacts]) => {
        const [facts, calls] = [sortAndDeduplicate(allFacts), callsByRoom.get(roomId)]
        return { roomId, facts, operations: calls ? foldOperations(facts, calls) : [] }
      })
      const found = rooms.flatMap((room) => findChanges(room, filter))
      const changes: ListedOwnerChange[] = unreported ? [...unreported, ...found.filter(({ sinceWithin }) => !sinceWithin)] : found
      const trail = filter.roomId !== undefined && hasConsecutiveFacts(filter) ? rooms.flatMap((room) => getOwnerTrailItems(room)) : []
      const owners = statedOwners ?? trail.map((item) => ({ ...item, account: item.to }))
      const context = comparison && createMarkerContext(comparison, filter)
      const markers = new Map(context && rooms.map(({ roomId, facts }) => [roomId, createRowMarker(roomId, facts, context)]))
      const isWholeRoom = filter.roomId !== undefined && filter.to === undefined && hasWholeTrails(filter)
      const listMarkedOwners = ({ roomId, facts }: (typeof rooms)[number]) =>
        getOwnerTrailItems({ facts })
          .map((item) => ({ ...item, roomId, account: item.to }))
          .map((ownership) => ({ ...ownership, marks: markers.get(roomId)!.markOwnership(ownership) }))
          .filter(({ marks }) => marks.length > 0)
      // An earlier export explains the rewritten events that it has, and its report lists each backdated fact.
      const { uncomparedRooms, backdatedRooms, backdatedFacts } = comparison?.summary ?? {}
      const changedRooms = rooms.filter(
        ({ roomId }) => uncomparedRooms?.has(roomId) || (!backdatedFacts?.length && backdatedRooms?.has(roomId)),
      )
      const foundTakedowns = rooms.flatMap(({ roomId, facts, operations }) => findTakedowns(roomId, facts, operations))
      const takedowns = applyStatedEnds(foundTakedowns, filter.from === undefined ? [] : statement.earlierBroadcasts)
        .filter((takedown) => filter.owner === undefined || getEndingAuthor(takedown) !== filter.owner)
        .toSorted((a, b) => compareStrings(a.at, b.at))
        .map((takedown) => ({ ...takedown, marks: markers.get(takedown.roomId)?.markTakedown(takedown) }))
      return {
        takedowns: filter.types?.includes('RoomDestroyed') === false ? undefined : takedowns,
        markedOwners: filter.roomId === undefined && hasConsecutiveFacts(filter) ? changedRooms.flatMap(listMarkedOwners) : [],
        changes: changes
          .toSorted((a, b) => compareStrings(a.at, b.at))
          .map((change) => ({
            initiator: getInitiator({ ...change, actor: unknownActor, source: 'reconciliation' }, undefined),
            ...change,
            request: requestsByOperation.get(change.operationId)?.data,
            marks: markers.get(change.roomId)?.markChange(change, change.previousEventId),
          })),
        owners: owners.map((ownership) => ({ ...ownership, marks: markers.get(filter.roomId!)?.markOwnership(ownership) })),
        isEmpty: rooms.length === 0,
        trailPeriod: isWholeRoom ? getTrailPeriod(rooms[0]?.facts ?? []) : undefined,
        limitation: unreported || hasWholeTrails(filter) ? undefined : { code: 'some-owner-changes' },
      }
    },
  }
}

/** True if the filter skips no event between two that it selects. Otherwise, a skipped event would look like an unreported change. */
const hasConsecutiveFacts = ({ account, subject, owner, types = [...ownerFactTypes] }: ExportFilter): boolean =>
  (account ?? subject ?? owner) === undefined && [...ownerFactTypes].every((type) => types.includes(type))

const hasWholeTrails = (filter: ExportFilter): boolean => hasConsecutiveFacts(filter) && filter.from === undefined

const getTrailPeriod = (facts: readonly RecordedFact[]): OwnerSummary['trailPeriod'] => {
  const timeline = buildRoomTimeline(facts, summarizeFact)
  const [first, last] = [timeline[0], timeline.at(-1)]
  return {
    from: first?.fact.type === 'RoomCreated' ? first.at : undefined,
    to: last?.fact.type === 'RoomDestroyed' ? last.at : undefined,
  }
}

/** Returns the owner trails that a room's facts prove. If the filter skips facts, each fact stands alone. */
const buildTrails = ({ facts, operations }: Room, filter: ExportFilter): readonly (readonly OwnerTrailItem[])[] =>
  (hasConsecutiveFacts(filter) ? [facts] : facts.map((fact) => [fact])).map((run) => getOwnerTrailItems({ facts: run, operations }))

const findChanges = (room: Room, filter: ExportFilter): readonly ListedOwnerChange[] => {
  const { roomId, facts } = room
  const changeIds = new Set(facts.filter(({ type }) => type === 'OwnerChanged').map(({ id }) => id))
  return buildTrails(room, filter).flatMap((trail) =>
    trail.flatMap((item, index) => {
      const previous = trail[index - 1]?.life === item.life ? trail[index - 1] : undefined
      // The trail can begin with a change whose previous owner is outside the export.
      const isLeadingChange = index === 0 && !hasWholeTrails(filter) && item.link === 'first' && changeIds.has(item.eventId)
      const lastKnownOwner = item.from === null ? previous?.to : undefined
      return previous || isLeadingChange
        ? { ...toOwnerChange(item, previous), roomId, lastKnownOwner, previousEventId: previous?.eventId }
        : []
    }),
  )
}
