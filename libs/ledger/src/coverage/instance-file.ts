import { join } from 'node:path'
import { fieldChecks, type GapSpan, type InstanceRun } from '#room'
import { StateFile } from '../common/state-file.js'
import { outageStatuses, type ArrivalEvidence, type Outage } from './outage.js'
import type { SignedRefusal } from './signatures.js'

const { arrayOf, isBoolean, isNumber, isObject, isString, objectWith, oneOf, optional } = fieldChecks

export interface ArrivalState {
  evidence: ArrivalEvidence
  /** The settings that have been seen to work. See `arrival/working-settings.ts`. */
  proofs: readonly string[]
  /** Since when the vendor's configuration has had each of its current faults. */
  faultsSince: Readonly<Record<string, number>>
  /** The records that the store does not have yet. */
  outages: readonly Outage[]
  /** The refusals that have not been checked for replays yet. */
  refusals: readonly SignedRefusal[]
}

/** The content of `DATA_DIR/instance.json`. */
export interface InstanceState {
  readonly instance: string
  /** The latest run, after the earlier runs whose end the store does not know yet. */
  runs: readonly InstanceRun[]
  /** The rejections that the store does not know yet. */
  rejections: readonly GapSpan[]
  /** The last report that the store took. A store that lacks it was restored. */
  lastReport?: Pick<InstanceRun, 'id' | 'until'> | undefined
  arrival?: ArrivalState
}

const isUnixMs: fieldChecks.Check = (value) => typeof value === 'number' && !Number.isNaN(new Date(value).getTime())
const isTimeByName: fieldChecks.Check = (value) => isObject(value) && Object.values(value).every(isUnixMs)

export const heartbeatShape = {
  id: isString,
  seen: optional(isNumber),
  waitingSince: optional(isUnixMs),
  signedRange: optional(arrayOf(isUnixMs)),
  evidence: optional(isTimeByName),
}
export const runShape = {
  ...heartbeatShape,
  instance: isString,
  host: isString,
  startedAt: isUnixMs,
  until: isUnixMs,
  cleanStop: optional(isBoolean),
  reportedUntil: optional(isUnixMs),
  onKubernetes: optional(isBoolean),
  socketId: optional(isString),
  uptimeMs: optional(isNumber),
  goneAt: optional(isUnixMs),
  proofs: optional(arrayOf(isString)),
}
const spanShape = { from: isUnixMs, to: isUnixMs }
const outageShape = {
  part: isString,
  problem: isString,
  detectedAt: isUnixMs,
  trustedFrom: optional(isUnixMs),
  status: oneOf(...outageStatuses),
}
export const gapShape = {
  ...spanShape,
  cause: isString,
  outage: optional(objectWith(outageShape)),
  gaps: optional(arrayOf(objectWith({ ...spanShape, cause: isString }))),
  reopenedGaps: optional(arrayOf(objectWith({ ...spanShape, cause: isString }))),
}

const isInstanceState = objectWith({
  instance: isString,
  runs: arrayOf(objectWith(runShape)),
  rejections: arrayOf(objectWith(gapShape)),
  lastReport: optional(objectWith({ id: isString, until: isUnixMs })),
  arrival: optional(
    objectWith({
      evidence: isTimeByName,
      proofs: arrayOf(isString),
      faultsSince: isTimeByName,
      outages: arrayOf(objectWith({ ...spanShape, ...outageShape })),
      refusals: arrayOf(objectWith({ ...spanShape, runId: isString, signedAt: isUnixMs })),
    }),
  ),
})

export const getInstancePath = (dataDir: string): string => join(dataDir, 'instance.json')

/** Returns undefined if the file is missing or damaged. The time that only the file knew about then counts as a gap. */
export const readInstanceFile = (dataDir: string): InstanceState | undefined => {
  const state: unknown = new StateFile(getInstancePath(dataDir)).tryRead(JSON.parse)
  return isInstanceState(state) ? (state as InstanceState) : undefined
}

/**
 * Returns how long a run is known to have lasted. After a crash, the store can have a report that `DATA_DIR` has not noted. Otherwise,
 * `DATA_DIR` is newer, even if its time is earlier because the clock was set back.
 */
export const findNewestEnd = (run: InstanceRun, recorded: InstanceRun | undefined, lastReport: InstanceState['lastReport']): number => {
  const isReportNoted = lastReport?.id === run.id && lastReport.until === recorded?.until
  return run.cleanStop === false && recorded && !isReportNoted ? Math.max(run.until, recorded.until) : run.until
}
