import { setTimeout as delay } from 'node:timers/promises'
import { hasStoppedDrained, isInstanceGone, isInstanceSilent, reportRequestTimeoutMs, selectLatestRuns, type InstanceRun } from '#room'
import { isSharedStore, type EventLog, type EventStore } from '#store'
import { CoverageLog, CoverageReader, type ReportedRun } from './coverage-log.js'
import { readInstanceFile } from './instance-file.js'

/** An instance whose inbox may hold callbacks that the ledger lacks. */
export interface SilentInstance {
  readonly id: string
  /** The ID and the host name, for messages. */
  readonly name: string
  /** Everything that the instance received before this time is recorded. */
  readonly since: string
}

const pollIntervalMs = 100

export const toSilentInstance = ({ instance, host, waitingSince, until }: InstanceRun): SilentInstance => ({
  id: instance,
  name: `${instance} on ${host}`,
  since: new Date(waitingSince ?? until).toISOString(),
})

/** Returns the latest run of each other instance that is running, or may come back with a backlog. */
export const listOtherInstances = (log: CoverageReader, ownInstance: string | undefined): readonly ReportedRun[] =>
  selectLatestRuns(log.runs).filter((run) => run.instance !== ownInstance && !hasStoppedDrained(run) && !isInstanceGone(run, log.now()))

/**
 * Asks the other instances to confirm that their inboxes are drained, and returns those that have not done so within 5 s.
 * @throws StoreUnavailableError
 */
export const findUndrainedInstances = async (log: CoverageLog, ownInstance: string | undefined): Promise<readonly SilentInstance[]> => {
  const isRunning = ({ cleanStop }: InstanceRun): boolean => cleanStop === undefined
  await log.refresh()
  let undrained = listOtherInstances(log, ownInstance)
  if (undrained.some(isRunning)) {
    const request = await log.requestReports()
    const deadline = performance.now() + reportRequestTimeoutMs
    while (undrained.some(isRunning) && performance.now() < deadline) {
      await delay(pollIntervalMs)
      await log.refresh()
      undrained = listOtherInstances(log, ownInstance).filter(({ seen, waitingSince }) => seen < request || waitingSince !== undefined)
    }
  }
  return undrained.map(toSilentInstance)
}

/** Like `findUndrainedInstances`, for a command that drains the inbox in `dataDir` itself. */
export const confirmInboxesOffline = async (store: EventStore, dataDir: string): Promise<readonly SilentInstance[]> =>
  isSharedStore(store) ? findUndrainedInstances(new CoverageLog(store, Date.now), readInstanceFile(dataDir)?.instance) : []

/** Returns true if the reports show that an instance with another data directory is silent. It writes nothing. */
export const hasSilentInstance = async (store: EventLog, dataDir: string): Promise<boolean> => {
  if (!isSharedStore(store)) {
    return false
  }
  const reader = new CoverageReader(store, Date.now)
  await reader.refresh()
  return listOtherInstances(reader, readInstanceFile(dataDir)?.instance).some((run) => isInstanceSilent(run, reader.now()))
}

/** Returns the sentence for an erasure's `remaining`. */
export const describeUndrainedInstance = ({ name, since }: SilentInstance): string =>
  `The instance ${name} did not confirm that its inbox is drained. Callbacks that it has received since ${since} may contain the account, so repeat the erasure when that instance is back.`
