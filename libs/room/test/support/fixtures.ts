import {
  evolveRoom,
  toOwnerTrailEntry,
  type Fact,
  type HistoryProjectionEntry,
  type UncommittedRoomEvent,
  type Observation,
  type Operation,
  type Outcome,
  type RecordedFact,
  type Request,
  type RoomEvent,
  type RoomEventMetadata,
  type RoomState,
  type Statistics,
} from '../../src/index.js'

import { getReportedValues } from '../reference/history.js'

/** Returns the timestamp that is `ms` milliseconds after a fixed whole second. */
export const at = (ms: number): string => new Date(Date.UTC(2026, 2, 26, 17, 0, 0) + ms).toISOString()

// Test files share this counter. It starts above any revision that a test sets itself, so that two events never get the same ID.
let counter = 10_000_000
/** Builds a recorded event. Each call gets the next revision, unless `revision` is given. */
export const recorded = (
  event: Fact | Request | Outcome,
  metadata: Partial<RoomEventMetadata> = {},
  identity: { id?: string; revision?: number } = {},
): RoomEvent => {
  const revision = identity.revision ?? counter++
  const defaultTime = at(identity.revision ?? 0)
  return {
    ...event,
    id: identity.id ?? `e-${String(revision).padStart(5, '0')}`,
    revision,
    metadata: {
      schema: 1,
      occurredAt: defaultTime,
      recordedAt: metadata.occurredAt ?? defaultTime,
      source: 'callback',
      timeSource: 'eventTime',
      salt: '',
      actor: { kind: 'account', id: 'anna' },
      sdkAppId: 1,
      ...metadata,
    },
  } as RoomEvent
}
export const fact = (
  event: Fact,
  ms: number,
  metadata: Partial<RoomEventMetadata> = {},
  identity: { id?: string; revision?: number } = {},
): RecordedFact => recorded(event, { occurredAt: at(ms), ...metadata }, identity) as RecordedFact

export const roomId = 'r'
/** Adds a non-enumerable `at` method to a fact, so that `created('anna').at(0)` builds a recorded fact and equality is unaffected. */
const withAtMethod = <Event extends Fact>(event: Event) =>
  Object.defineProperty(event, 'at', {
    value: (ms: number, ...args: [Partial<RoomEventMetadata>?, { id?: string; revision?: number }?]) => fact(event, ms, ...args),
  }) as Event & { at(ms: number, metadata?: Partial<RoomEventMetadata>, more?: { id?: string; revision?: number }): RecordedFact }

export const created = (owner: string, info: object = {}) => withAtMethod({ type: 'RoomCreated', data: { roomId, owner, info } })
export const updated = (info: object) => withAtMethod({ type: 'RoomUpdated', data: { roomId, info } })
/** @param from the previous owner, or undefined if the vendor did not report one */
export const ownerChanged = (from: string | undefined, to: string) =>
  withAtMethod({ type: 'OwnerChanged', data: { roomId, ...(from !== undefined && { from }), to } })
export const destroyed = (cause: string | null = 'DestroyByUser') => withAtMethod({ type: 'RoomDestroyed', data: { roomId, cause } })
export const metadataSet = (entries: Record<string, string>) => withAtMethod({ type: 'RoomMetadataSet', data: { roomId, entries } })
export const metadataDeleted = (...keys: string[]) => withAtMethod({ type: 'RoomMetadataDeleted', data: { roomId, keys } })
export const adminsChanged = (change: 'add' | 'delete', ...admins: string[]) =>
  withAtMethod({ type: 'RoomAdminsChanged', data: { roomId, change, admins } })
export const observed = (exists: boolean, owner?: string, info?: object) =>
  withAtMethod({ type: 'RoomObserved', data: { roomId, exists, ...(owner !== undefined && { owner }), ...(info && { info }) } })

export const requestedBy = { kind: 'apiKey', id: 'dashboard' } as const
/** Builds a request as `decideRequest` would, recorded at `ms`. */
export const requested = (type: Request['type'], operationId: string, parameters: object, ms: number): RoomEvent =>
  recorded({ type, data: { operationId, roomId, parameters, requestedBy } } as Request, {
    source: 'command',
    timeSource: 'received',
    recordedAt: at(ms),
    occurredAt: at(ms),
  })
const outcome = (event: Outcome, ms: number): RoomEvent =>
  recorded(event, { source: 'command', timeSource: 'received', recordedAt: at(ms), occurredAt: at(ms) })
export const accepted = (operationId: string, ms = 0, statistics?: Statistics): RoomEvent =>
  outcome({ type: 'RequestAccepted', data: { operationId, vendor: { errorCode: 0 }, ...(statistics && { statistics }) } }, ms)

/** Builds the result of a reconciliation check that started at `ms`. The default time is later than every other event in the tests. */
export const buildObservation = (overrides: Omit<Partial<Observation>, 'sentAt'>, ms = 900_000): Observation => ({
  roomId,
  exists: true,
  ...overrides,
  sentAt: at(ms),
  eventId: (name) => `check-${ms}-${name}`,
})

/** Appends decided events with the recording time `ms` and folds them into the state, as the service does. */
export const append = (state: RoomState, events: readonly UncommittedRoomEvent[], ms: number): RoomState =>
  evolveRoom(
    state,
    events.map(({ id, event, metadata }) => recorded(event, { occurredAt: at(ms), recordedAt: at(ms), ...metadata }, { id })),
  )

export const getOperation = (state: RoomState, operationId: string): Operation => {
  const match = state.operations.find((operation) => operation.operationId === operationId)
  if (!match) {
    throw new Error(`no operation ${operationId}`)
  }
  return match
}

/** Converts a fact to an entry of the `owner-trail` projection. */
export const trailEntry = toOwnerTrailEntry
export { summarizeFact } from '../../src/index.js'

/** Converts a fact to an entry of the `room-history` projection. */
export const toHistoryEntry = (recordedFact: RecordedFact): HistoryProjectionEntry => {
  const { occurredAt, timeSource, occurredAfter, claimedAt, recordedAt, source, actor, operationId, attribution } = recordedFact.metadata
  return {
    revision: recordedFact.revision,
    eventId: recordedFact.id,
    type: recordedFact.type,
    occurredAt,
    timeSource,
    ...(occurredAfter !== undefined && { occurredAfter }),
    ...(recordedFact.metadata.window && { window: recordedFact.metadata.window, roomCreatedAt: recordedFact.metadata.roomCreatedAt }),
    ...(claimedAt !== undefined && { claimedAt }),
    recordedAt,
    source,
    actor,
    ...(operationId !== undefined && { operationId }),
    ...(attribution && { attribution }),
    ...('from' in recordedFact.data && recordedFact.data.from !== undefined && { from: recordedFact.data.from }),
    ...('exists' in recordedFact.data && { exists: recordedFact.data.exists }),
    values: getReportedValues(recordedFact) as HistoryProjectionEntry['values'],
  }
}
