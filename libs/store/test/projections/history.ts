import type { JsonObject } from '#store'
import { projectionDefinitions } from '#store/projections'
import { readHistory, type HistoryProjectionEntry } from '#room'
import { createProjectionRunner, type ProjectionInputEvent } from './projection-runner.js'

const { source } = projectionDefinitions.find(({ name }) => name === 'room-history')!

export const timestampAt = (ms: number): string => new Date(Date.UTC(2026, 2, 26) + ms).toISOString()

/** Creates a fact that occurred `ms` milliseconds after midnight. */
export const createHistoryFact = (ms: number, type: string, data: JsonObject = {}, metadata: JsonObject = {}): ProjectionInputEvent => ({
  type,
  data: { roomId: '1', ...data },
  metadata: {
    occurredAt: timestampAt(ms),
    recordedAt: timestampAt(ms + 500),
    timeSource: 'eventTime',
    source: 'callback',
    actor: { kind: 'account', id: 'ann' },
    ...metadata,
  },
})
export const createdFact = (ms: number, info: JsonObject = {}, owner = 'ann'): ProjectionInputEvent =>
  createHistoryFact(ms, 'RoomCreated', { owner, info })
/** Creates a `RoomCreated` fact whose time is accurate only to the second. */
export const createdFactWithCoarseTime = (ms: number, info: JsonObject = {}): ProjectionInputEvent =>
  createHistoryFact(ms, 'RoomCreated', { info }, { timeSource: 'createTime' })
export const renamedFact = (ms: number, roomName: string): ProjectionInputEvent =>
  createHistoryFact(ms, 'RoomUpdated', { info: { roomName } })
export const destroyedFact = (ms: number, cause: string | null = 'DestroyByUser', lastInfo?: JsonObject): ProjectionInputEvent =>
  createHistoryFact(ms, 'RoomDestroyed', { cause, ...(lastInfo && { lastInfo }) })
export const observedFact = (ms: number, owner: string, info: JsonObject = {}): ProjectionInputEvent =>
  createHistoryFact(ms, 'RoomObserved', { exists: true, owner, info })
export const observedMissingFact = (ms: number): ProjectionInputEvent => createHistoryFact(ms, 'RoomObserved', { exists: false })

/** Projects the facts in the given order. Returns the emitted entries and the room history that is computed from them. */
export const projectHistory = (...facts: ProjectionInputEvent[]) => {
  const run = createProjectionRunner(source)
  run.feed(...facts)
  const entries = readHistory(run.emitted.map(({ data }) => data as unknown as HistoryProjectionEntry))
  return { entries, last: entries.at(-1)!, emitted: run.emitted, run }
}
