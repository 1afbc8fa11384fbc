import {
  buildRoomTimeline,
  compareStrings,
  findRoomEventDefect,
  getOwnerTrailItems,
  getReportedOwners,
  isFact,
  parseRoomStreamName,
  roomStreamPrefix,
  sortAndDeduplicate,
  summarizeFact,
  toInMemoryFact,
  ownerFactTypes,
  type OwnerTrailItem,
  type RecordedFact,
  type Request,
  type RoomEvent,
} from '#room'
import type { ExportFilter } from '../filter.js'
import type { ExportRow } from '../format.js'
import type { RoomOwners, StatedOwnerChange } from '../statement.js'
import type { VerifierMessage } from './messages.js'

/** Bounds the verifier's memory. A larger export is still verified, but its owner changes are not listed. */
const defaultMaxEvents = 100_000

type RequestData = Request['data']

export interface ListedOwnerChange extends StatedOwnerChange, Partial<Pick<OwnerTrailItem, 'from' | 'actor'>> {
  readonly request?: RequestData | undefined
}

export interface OwnerSummary {
  /** Oldest first. Undefined if there are too many events. */
  readonly changes: readonly ListedOwnerChange[] | undefined
  /** The owner trail, if the export is of one room and skips none of its facts. */
  readonly owners: readonly OwnerTrailItem[]
  /** From the first creation to the last destroy, if the export has one room's whole trail. An unknown or open end is omitted. */
  readonly trailPeriod?: Omit<RoomOwners, 'items'> | undefined
  /** Says why `changes` may be incomplete. */
  readonly limitation: VerifierMessage | undefined
}

/** Collects the events that name owners, and lists the owner changes that they show. It uses the same rules as the owner trail. */
export const createOwnerChangeCollector = (maxEvents = defaultMaxEvents) => {
  const factsByRoom = new Map<string, RecordedFact[]>()
  const requestsByOperation = new Map<string | undefined, RequestData>()
  let eventCount = 0
  return {
    /** The content has not been verified yet, so it may have any shape. */
    add: (content: ExportRow['content']): void => {
      const { stream, type } = content
      const isRelevant = stream.startsWith(roomStreamPrefix) && (ownerFactTypes.has(type) || type === 'OwnerChangeRequested')
      const roomId = parseRoomStreamName(stream)
      if (!isRelevant || eventCount > maxEvents || findRoomEventDefect(roomId, content) !== undefined) {
        return
      }
      eventCount += 1
      const event = content as unknown as RoomEvent
      if (event.type === 'OwnerChangeRequested') {
        requestsByOperation.set(event.data.operationId, event.data)
      } else if (isFact(event)) {
        const facts = factsByRoom.get(roomId) ?? []
        facts.push(toInMemoryFact({ ...event, data: getReportedOwners(event) } as RecordedFact))
        factsByRoom.set(roomId, facts)
      }
    },

    /** @param unreported The ledger's own list of the changes that no callback reported. It replaces those that the events show. */
    summarize: (filter: ExportFilter, unreported?: readonly StatedOwnerChange[]): OwnerSummary => {
      if (eventCount > maxEvents) {
        return { changes: undefined, owners: [], limitation: { code: 'too-many-owners', values: { limit: maxEvents } } }
      }
      const rooms = [...factsByRoom].map(([roomId, facts]) => ({ roomId, facts: sortAndDeduplicate(facts) }))
      const found = rooms.flatMap(({ roomId, facts }) => findChanges(roomId, facts, filter))
      const changes = unreported ? [...unreported, ...found.filter(({ sinceWithin }) => !sinceWithin)] : found
      const isWholeRoom = filter.roomId !== undefined && filter.to === undefined && hasWholeTrails(filter)
      return {
        changes: changes
          .toSorted((a, b) => compareStrings(a.at, b.at))
          .map((change) => ({ ...change, request: requestsByOperation.get(change.operationId) })),
        owners: filter.roomId !== undefined && hasConsecutiveFacts(filter) ? rooms.flatMap((room) => getOwnerTrailItems(room)) : [],
        trailPeriod: isWholeRoom ? getTrailPeriod(rooms[0]?.facts ?? []) : undefined,
        limitation: unreported || hasWholeTrails(filter) ? undefined : { code: 'some-owner-changes' },
      }
    },
  }
}

/** True if the filter skips no event between two that it selects. Otherwise, a skipped event would look like an unreported change. */
const hasConsecutiveFacts = ({ account, subject, types = [...ownerFactTypes] }: ExportFilter): boolean =>
  account === undefined && subject === undefined && [...ownerFactTypes].every((type) => types.includes(type))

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
const buildTrails = (facts: readonly RecordedFact[], filter: ExportFilter): readonly (readonly OwnerTrailItem[])[] =>
  (hasConsecutiveFacts(filter) ? [facts] : facts.map((fact) => [fact])).map((run) => getOwnerTrailItems({ facts: run }))

const findChanges = (roomId: string, facts: readonly RecordedFact[], filter: ExportFilter): readonly ListedOwnerChange[] => {
  const changeIds = new Set(facts.filter(({ type }) => type === 'OwnerChanged').map(({ id }) => id))
  return buildTrails(facts, filter).flatMap((trail) =>
    trail.flatMap((item, index) => {
      const previous = trail[index - 1]?.life === item.life ? trail[index - 1] : undefined
      // The trail can begin with a change whose previous owner is outside the export.
      const isLeadingChange = index === 0 && !hasWholeTrails(filter) && item.link === 'first' && changeIds.has(item.eventId)
      const lastKnownOwner = item.from === null ? previous?.to : undefined
      return previous || isLeadingChange ? { ...item, roomId, at: item.since ?? item.sinceWithin!.by, lastKnownOwner } : []
    }),
  )
}
