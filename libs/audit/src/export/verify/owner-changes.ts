import {
  compareStrings,
  findRoomEventDefect,
  getOwnerTrailItems,
  getReportedOwners,
  isFact,
  parseRoomStreamName,
  roomStreamPrefix,
  selectOwnerChanges,
  sortAndDeduplicate,
  toInMemoryFact,
  type OwnerChange,
  type RecordedFact,
  type Request,
  type RoomEvent,
} from '#room'
import type { ExportFilter } from '../filter.js'
import type { ExportRow } from '../format.js'
import type { VerifierMessage } from './messages.js'

const ownerFactTypes = ['RoomCreated', 'OwnerChanged', 'RoomObserved', 'RoomDestroyed']

/** Bounds the verifier's memory. A larger export is still verified, but its owner changes are not listed. */
const defaultMaxEvents = 100_000

type RequestData = Request['data']

/** Collects the events that name owners, and describes the owner changes that they show. It uses the same rules as the owner trail. */
export const createOwnerChangeCollector = (maxEvents = defaultMaxEvents) => {
  const factsByRoom = new Map<string, RecordedFact[]>()
  const requestsByOperation = new Map<string | undefined, RequestData>()
  let eventCount = 0
  return {
    /** The content has not been verified yet, so it may have any shape. */
    add: (content: ExportRow['content']): void => {
      const { stream, type } = content
      const isRelevant = stream.startsWith(roomStreamPrefix) && (ownerFactTypes.includes(type) || type === 'OwnerChangeRequested')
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

    /** Returns a heading, and one sentence per owner change, oldest first. */
    describe: (filter: ExportFilter): { readonly heading: VerifierMessage; readonly sentences: readonly VerifierMessage[] } => {
      if (eventCount > maxEvents) {
        return { heading: { code: 'too-many-owners', values: { limit: maxEvents } }, sentences: [] }
      }
      const sentences = [...factsByRoom]
        .flatMap(([roomId, facts]) => findChanges(sortAndDeduplicate(facts), filter).map((change) => ({ roomId, change })))
        .toSorted((a, b) => compareStrings(a.change.at, b.change.at))
        .map(({ roomId, change }) => describeChange(roomId, change, requestsByOperation.get(change.operationId)))
      return {
        heading: { code: hasWholeTrails(filter) ? 'owner-changes' : 'some-owner-changes', values: { count: sentences.length } },
        sentences,
      }
    },
  }
}

/** True if the filter skips no event between two that it selects. Otherwise, a skipped event would look like an unreported change. */
const hasConsecutiveFacts = ({ account, subject, types = ownerFactTypes }: ExportFilter): boolean =>
  account === undefined && subject === undefined && ownerFactTypes.every((type) => types.includes(type))

const hasWholeTrails = (filter: ExportFilter): boolean => hasConsecutiveFacts(filter) && filter.from === undefined

const findChanges = (facts: readonly RecordedFact[], filter: ExportFilter): readonly OwnerChange[] => {
  if (hasWholeTrails(filter)) {
    return selectOwnerChanges(getOwnerTrailItems({ facts }))
  }
  const runs = hasConsecutiveFacts(filter) ? [facts] : facts.map((fact) => [fact])
  return runs.flatMap((run) => {
    const trail = getOwnerTrailItems({ facts: run })
    const [first] = trail
    // The run can begin with a change whose previous owner is outside the export.
    const beginsWithChange = first?.link === 'first' && run[0]!.type === 'OwnerChanged'
    const changes = selectOwnerChanges(trail)
    return beginsWithChange ? [{ ...first, at: run[0]!.metadata.occurredAt }, ...changes] : changes
  })
}

const describeChange = (roomId: string, change: OwnerChange, request: RequestData | undefined): VerifierMessage => {
  const { at, from, to, sinceWithin, actor, attribution, imported, recordedAt } = change
  const values = { at, roomId, from: from ?? '', to, after: sinceWithin?.after ?? '' }
  const parts: VerifierMessage[] = []
  if (sinceWithin) {
    parts.push({ code: sinceWithin.after === null ? 'owner-found' : 'owner-found-between', values })
  } else {
    parts.push({ code: from === null ? 'owner-set' : 'owner-changed', values })
  }
  if (request) {
    const { id, onBehalfOf } = request.requestedBy
    const requester: VerifierMessage | string = onBehalfOf === undefined ? id : { code: 'on-behalf-of', values: { id, onBehalfOf } }
    parts.push({ code: attribution === 'ambiguous' ? 'probably-requested-by' : 'requested-by', values: { requester } })
  } else if (actor.kind !== 'system') {
    parts.push({ code: 'changed-by', values: { actor: actor.id } })
  }
  if (request?.reason) {
    parts.push({ code: 'reason', values: { reason: JSON.stringify(request.reason) } })
  }
  if (imported) {
    parts.push({ code: 'imported', values: { recordedAt } })
  }
  return parts.reduce((first, second) => ({ code: 'joined', values: { first, second } }))
}
