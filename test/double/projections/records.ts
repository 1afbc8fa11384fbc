import { randomUUID } from 'node:crypto'
import type { InMemoryLog } from '../log/log.js'

/** The configuration that the server persists each time a projection changes. */
export interface PersistedProjection {
  readonly query: string
  readonly emitEnabled: boolean
  readonly enabled: boolean
  readonly deleted: boolean
  /** -1 until the first reset, and then the version that the latest reset created. */
  readonly epoch: number
  /** Increases by one with each change. */
  readonly version: number
}

const encodeJson = (value: unknown): Buffer => Buffer.from(JSON.stringify(value))

/** Appends a projection's configuration to its stream. Like the server, it omits fields that are false. */
export const writePersistedProjection = (
  log: InMemoryLog,
  name: string,
  { query, emitEnabled, enabled, deleted, epoch, version }: PersistedProjection,
): void => {
  const data = {
    handlerType: 'JS',
    query,
    mode: 'Continuous',
    ...(enabled && { enabled }),
    ...(deleted && { deleted }),
    ...(emitEnabled && { emitEnabled }),
    epoch,
    version,
    runAs: { name: '$system' },
    projectionSubsystemVersion: 4,
  }
  const event = { id: randomUUID(), type: '$ProjectionUpdated', isJson: true, data: encodeJson(data), metadata: new Uint8Array() }
  log.append(`$projections-${name}`, [event], 'any')
}

const addToList = (log: InMemoryLog, type: string, text: string): number => {
  const event = { id: randomUUID(), type, isJson: false, data: Buffer.from(text), metadata: new Uint8Array() }
  const result = log.append('$projections-$all', [event], 'any')
  return result.kind === 'written' ? result.revision : -1
}

/** Adds a projection to the server's list and returns its ID, which is its revision in that list. */
export const writeCreated = (log: InMemoryLog, name: string): number => addToList(log, '$ProjectionCreated', name)

/** Writes the first event of the server's projection list. */
export const writeInitialized = (log: InMemoryLog): void => void addToList(log, '$ProjectionsInitialized', '')
