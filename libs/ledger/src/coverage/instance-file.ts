import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fieldChecks, type GapSpan, type InstanceRun } from '#room'

const { arrayOf, isBoolean, isNumber, isString, objectWith, optional } = fieldChecks

/** The content of `DATA_DIR/instance.json`. */
export interface InstanceState {
  readonly instance: string
  /** The latest run, after the earlier runs whose end the store does not know yet. */
  runs: readonly InstanceRun[]
  /** The rejections that the store does not know yet. */
  rejections: readonly GapSpan[]
  /** The last report that the store took. A store that lacks it was restored. */
  lastReport?: Pick<InstanceRun, 'id' | 'until'> | undefined
}

const isUnixMs: fieldChecks.Check = (value) => typeof value === 'number' && !Number.isNaN(new Date(value).getTime())

export const heartbeatShape = { id: isString, seen: optional(isNumber), waitingSince: optional(isUnixMs) }
export const runShape = {
  ...heartbeatShape,
  instance: isString,
  host: isString,
  startedAt: isUnixMs,
  until: isUnixMs,
  cleanStop: optional(isBoolean),
}
export const gapShape = { from: isUnixMs, to: isUnixMs, cause: isString }

const isInstanceState = objectWith({
  instance: isString,
  runs: arrayOf(objectWith(runShape)),
  rejections: arrayOf(objectWith(gapShape)),
  lastReport: optional(objectWith({ id: isString, until: isUnixMs })),
})

export const getInstancePath = (dataDir: string): string => join(dataDir, 'instance.json')

/** Returns undefined if the file is missing or damaged. The time that only the file knew about then counts as a gap. */
export const readInstanceFile = (dataDir: string): InstanceState | undefined => {
  try {
    const state: unknown = JSON.parse(readFileSync(getInstancePath(dataDir), 'utf8'))
    return isInstanceState(state) ? (state as InstanceState) : undefined
  } catch {
    return undefined
  }
}
