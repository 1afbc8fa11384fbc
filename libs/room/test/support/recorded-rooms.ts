import * as fc from 'fast-check'
import { withPlausibleTime, type RoomEvent, type RoomEventMetadata } from '../../src/index.js'
import { at, recorded } from './fixtures.js'
import { arbitraryLedgers } from './ledgers.js'

const latestMs = Date.parse('9999-12-31T23:59:59.999Z') - Date.parse(at(0))
const operationIds = ['o1', 'o2', 'o3']
type Actor = RoomEventMetadata['actor']
const clients = fc.constantFrom<Actor>({ kind: 'apiClient', id: 'dashboard' }, { kind: 'apiClient', id: 'other' })
const actors = fc.oneof(
  clients,
  fc.constantFrom<Actor>({ kind: 'account', id: 'anna' }, { kind: 'account', id: 'ben' }, { kind: 'system', id: '@TIM#SYSTEM' }),
)
const operation = fc.constantFrom(...operationIds)

/** Generates requests and outcomes. Each operation is requested at most once. */
const calls = fc.array(fc.tuple(operation, clients, fc.constantFrom('asked', 'accepted', 'rejected', 'not-done')), { maxLength: 6 })

/** Gives most findings a window, as a check does, and some reads a `CreateTime`. */
export const withWindow = <Event extends RoomEvent>(event: Event): Event => {
  const { source, occurredAt } = event.metadata
  if (source !== 'reconciliation' || event.revision % 4 === 0 || occurredAt > '2100') {
    return event
  }
  const shift = (ms: number): string => new Date(Date.parse(occurredAt) + ms).toISOString()
  const window = {
    after: shift([-1, -700, -1_500, -5_000, -1_500][event.revision % 5]),
    by: shift([1_500, 300, 5_000][event.revision % 3]),
  }
  const roomCreatedAt = event.data.exists && event.revision % 3 === 1 ? shift(-500).replace(/\d+Z/, '000Z') : undefined
  return { ...event, metadata: { ...event.metadata, window, ...(roomCreatedAt && { roomCreatedAt }) } }
}

/** Generates a room's recorded events. Half of the rooms are recorded in event-time order, as most real rooms are. */
export const arbitraryRecordedRooms = fc
  .record({
    facts: arbitraryLedgers,
    calls,
    isInOrder: fc.boolean(),
    by: fc.array(fc.tuple(actors, fc.option(operation, { freq: 3, nil: undefined }), fc.nat(90_000)), { minLength: 20, maxLength: 20 }),
    places: fc.array(fc.nat(20), { minLength: 6, maxLength: 6 }),
  })
  .map(({ facts, calls: generatedCalls, isInOrder, by, places }): readonly RoomEvent[] => {
    const ordered = isInOrder ? facts.toSorted((a, b) => (a.metadata.occurredAt < b.metadata.occurredAt ? -1 : 1)) : facts
    const events: RoomEvent[] = ordered.map((fact, index) => {
      const [actor, operationId, delayMs] = by[index]!
      // Timestamps after the year 9999 do not compare correctly as strings, so recording times are capped.
      const recordedMs = Math.min(latestMs, Math.max(0, Date.parse(fact.metadata.occurredAt) - Date.parse(at(0))) + delayMs)
      const recordedAt = isInOrder ? at(recordedMs) : fact.metadata.recordedAt
      const isOkFinding = fact.metadata.source === 'reconciliation' && fact.type !== 'RoomDestroyed' && delayMs % 2 === 1
      const timeSource = isOkFinding ? 'received' : fact.metadata.timeSource
      return { ...fact, metadata: { ...fact.metadata, recordedAt, timeSource, actor, ...(operationId && { operationId }) } }
    })
    const requestedIds = new Set<string>()
    for (const [index, [operationId, actor, kind]] of generatedCalls.entries()) {
      const position = Math.min(places[index]!, events.length)
      const occurredAt = events[position]?.metadata.recordedAt ?? at(200_000)
      const metadata = { source: 'command', timeSource: 'received', occurredAt, recordedAt: occurredAt, actor } as const
      const vendor = { errorCode: 0 }
      const data = { operationId, roomId: 'r', parameters: { newOwner: 'ben' }, requestedBy: { kind: 'apiKey', id: actor.id } } as const
      if (kind === 'asked' && requestedIds.has(operationId)) {
        continue
      }
      if (kind === 'asked') {
        requestedIds.add(operationId)
      }
      const event =
        kind === 'asked'
          ? recorded({ type: 'OwnerChangeRequested', data }, metadata)
          : kind === 'accepted'
            ? recorded({ type: 'RequestAccepted', data: { operationId, vendor } }, metadata)
            : recorded(
                { type: 'RequestRejected', data: { operationId, vendor, ...(kind === 'not-done' && { cause: 'accepted-but-not-done' }) } },
                metadata,
              )
      events.splice(position, 0, event)
    }
    // A fact can refer to an operation only after that operation's request was recorded.
    const wasRequested = (operationId: string | undefined, revision: number): boolean =>
      events.slice(0, revision).some(({ type, data }) => type === 'OwnerChangeRequested' && data.operationId === operationId)
    return events.map((event, revision) => {
      const { operationId, ...metadata } = event.metadata
      return { ...event, revision, metadata: wasRequested(operationId, revision) ? event.metadata : metadata }
    })
  })

/** Shifts a room's events by several hours and gives them new event and operation IDs. */
const shiftEvents = (events: readonly RoomEvent[], burstIndex: number, firstRevision: number): readonly RoomEvent[] => {
  const shiftTime = (time: string): string => (time > '2100' ? time : new Date(Date.parse(time) + burstIndex * 10_000_000).toISOString())
  return events.map((event) => {
    const { occurredAt, recordedAt, operationId, ...metadata } = event.metadata
    const data = 'operationId' in event.data ? { ...event.data, operationId: `${event.data.operationId}-${burstIndex}` } : event.data
    return {
      ...event,
      id: `${event.id}-${burstIndex}`,
      revision: event.revision + firstRevision,
      data,
      metadata: {
        ...metadata,
        occurredAt: shiftTime(occurredAt),
        recordedAt: shiftTime(recordedAt),
        ...(operationId !== undefined && { operationId: `${operationId}-${burstIndex}` }),
      },
    } as RoomEvent
  })
}

/** Adjusts recording times so that they are realistic and never decrease. */
const withMonotonicRecordingTimes = (events: readonly RoomEvent[]): readonly RoomEvent[] => {
  let newest = at(0)
  return events.map((event) => {
    const { recordedAt, source } = event.metadata
    newest = recordedAt > newest && recordedAt < '2100' ? recordedAt : newest
    return { ...event, metadata: { ...event.metadata, recordedAt: newest, ...(source === 'command' && { occurredAt: newest }) } }
  })
}

/**
 * Timestamps a reconciliation event with its recording time. Every other one keeps its time among the callbacks, which can move it. Its
 * lower bound is after all earlier events, so no earlier callback can report the same change.
 */
const withCheckTimes = (event: RoomEvent, index: number, events: readonly RoomEvent[]): RoomEvent => {
  if (event.metadata.source !== 'reconciliation') {
    return event
  }
  const occurredAt = index % 2 === 1 && followsCallback(event, events) ? event.metadata.occurredAt : event.metadata.recordedAt
  const earlierTimes = events.slice(0, index).map(({ metadata }) => Date.parse(withPlausibleTime(metadata).occurredAt))
  const last = Math.max(0, ...earlierTimes.filter((time) => time <= Date.parse(occurredAt)))
  return { ...event, metadata: { ...event.metadata, occurredAt, occurredAfter: new Date(last + 1).toISOString() } }
}

const followsCallback = ({ metadata: { occurredAt, recordedAt } }: RoomEvent, events: readonly RoomEvent[]): boolean =>
  occurredAt <= recordedAt &&
  events.some(({ metadata }) => metadata.source === 'callback' && withPlausibleTime(metadata).occurredAt < occurredAt)

/** An outcome must follow its request, and no outcome may follow a rejection. */
const isPossible = ({ type, data }: RoomEvent, index: number, events: readonly RoomEvent[]): boolean => {
  if (!type.startsWith('Request')) {
    return true
  }
  const { operationId } = data as { readonly operationId?: string }
  const earlierEvents = events.slice(0, index).filter((event) => 'operationId' in event.data && event.data.operationId === operationId)
  return (
    earlierEvents.some((event) => event.type === 'OwnerChangeRequested') && !earlierEvents.some((event) => event.type === 'RequestRejected')
  )
}

/** Generates a room with up to five bursts of activity, hours apart. */
export const arbitraryLongRooms: fc.Arbitrary<readonly RoomEvent[]> = fc
  .array(arbitraryRecordedRooms, { minLength: 1, maxLength: 5 })
  .map((bursts) =>
    bursts.reduce<readonly RoomEvent[]>((before, events, burstIndex) => [...before, ...shiftEvents(events, burstIndex, before.length)], []),
  )
  .map((events) =>
    withMonotonicRecordingTimes(events.filter(isPossible).map((event, revision) => ({ ...event, revision })))
      .map(withCheckTimes)
      .map(withWindow),
  )
