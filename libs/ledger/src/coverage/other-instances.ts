import { setTimeout as delay } from 'node:timers/promises'
import {
  hasStoppedDrained,
  isInstanceGone,
  isInstanceSilent,
  isReporting,
  reportRequestTimeoutMs,
  selectLatestRuns,
  type InstanceRun,
} from '#room'
import { type EventLog, type EventStore } from '#store'
import type { SilentInstance } from '../common/silent-instance.js'
import { CoverageLog, CoverageReader, type ReportedRun } from './coverage-log.js'
import { readInstanceFile } from './instance-file.js'

const pollIntervalMs = 100

export const toSilentInstance = ({ instance, host, waitingSince, until }: InstanceRun): SilentInstance => ({
  id: instance,
  name: `${instance} on ${host}`,
  since: new Date(waitingSince ?? until).toISOString(),
})

/** Returns the latest run of each other instance that is running, or may come back with a backlog. */
export const listOtherInstances = (log: CoverageReader, ownInstance: string | undefined): readonly ReportedRun[] =>
  selectLatestRuns(log.runs).filter((run) => run.instance !== ownInstance && !hasStoppedDrained(run) && !isInstanceGone(run, log.now()))

/** A silent instance as the status reports it. */
export interface SilentInstanceStatus extends SilentInstance {
  readonly host: string
  readonly lastReportAt: string
}

export const selectSilentInstances = (log: CoverageReader, ownInstance: string | undefined, now: number): readonly SilentInstanceStatus[] =>
  listOtherInstances(log, ownInstance)
    .filter((run) => isInstanceSilent(run, now))
    .map((run) => ({ ...toSilentInstance(run), host: run.host, lastReportAt: new Date(run.until).toISOString() }))

/** Asks all instances to report, and reads their reports until `isDone` returns true, for at most 5 s. Returns the request. */
export const requestReportsUntil = async (log: CoverageLog, isDone: (request: number) => boolean): Promise<number> => {
  const request = await log.requestReports()
  const deadline = performance.now() + reportRequestTimeoutMs
  do {
    await delay(pollIntervalMs)
    await log.refresh()
  } while (!isDone(request) && performance.now() < deadline)
  return request
}

/**
 * Waits until each other instance has made a new report, or counts as silent.
 * @throws StoreUnavailableError
 */
export const waitForReports = async (log: CoverageLog, ownInstance: string): Promise<void> => {
  const listReporting = (): readonly ReportedRun[] => listOtherInstances(log, ownInstance).filter((run) => isReporting(run, log.now()))
  await log.refresh()
  if (listReporting().length > 0) {
    await requestReportsUntil(log, (request) => listReporting().every(({ seen }) => seen >= request))
  }
}

/**
 * Asks the other instances to confirm that their inboxes are drained, and returns those that have not done so within 5 s.
 * @throws StoreUnavailableError
 */
export const findUndrainedInstances = async (log: CoverageLog, ownInstance: string | undefined): Promise<readonly SilentInstance[]> => {
  const listUndrained = (request: number): readonly ReportedRun[] =>
    listOtherInstances(log, ownInstance).filter(({ seen, waitingSince }) => seen < request || waitingSince !== undefined)
  const isDone = (request: number): boolean => listUndrained(request).every(({ cleanStop }) => cleanStop !== undefined)
  await log.refresh()
  return listUndrained(isDone(Infinity) ? Infinity : await requestReportsUntil(log, isDone)).map(toSilentInstance)
}

export type GoneRefusal =
  | { readonly refused: 'unknown-instance'; readonly id: string }
  | { readonly refused: 'instance-reporting'; readonly id: string }
  | { readonly refused: 'out-of-range'; readonly field: string; readonly message: string }

/** Records that an instance will not return. Without `goneAt`, repeating it changes nothing. */
export const recordGoneInstance = async (log: CoverageLog, id: string, goneAt: number | undefined): Promise<GoneRefusal | undefined> => {
  const now = log.now()
  const run = log.runs.findLast(({ instance }) => instance === id)
  if (!run) {
    return { refused: 'unknown-instance', id }
  }
  if (isReporting(run, now)) {
    return { refused: 'instance-reporting', id }
  }
  if (goneAt !== undefined && (goneAt < run.until || goneAt > now)) {
    const message = `must be between the instance's last report (${new Date(run.until).toISOString()}) and now`
    return { refused: 'out-of-range', field: 'goneAt', message }
  }
  await log.recordRun({ ...run, cleanStop: run.cleanStop ?? false, goneAt: goneAt ?? run.goneAt ?? now })
  return undefined
}

/** Like `findUndrainedInstances`, for a command that drains the inbox in `dataDir` itself. */
export const confirmInboxesOffline = async (store: EventStore, dataDir: string): Promise<readonly SilentInstance[]> =>
  store.isShared ? findUndrainedInstances(new CoverageLog(store, Date.now), readInstanceFile(dataDir)?.instance) : []

/** Returns true if the reports show that an instance with another data directory is silent. It writes nothing. */
export const hasSilentInstance = async (store: EventLog, dataDir: string): Promise<boolean> => {
  if (!store.isShared) {
    return false
  }
  const reader = new CoverageReader(store, Date.now)
  await reader.refresh()
  return selectSilentInstances(reader, readInstanceFile(dataDir)?.instance, reader.now()).length > 0
}

/** Returns the sentence for an erasure's `remaining`. */
export const describeUndrainedInstance = ({ name, since }: SilentInstance): string =>
  `The instance ${name} did not confirm that its inbox is drained. Callbacks that it has received since ${since} may contain the account, so repeat the erasure when that instance is back.`
