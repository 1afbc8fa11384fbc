import type { EventLog, EventStore } from '#store'
import { planRoomExpiry } from './expired-data.js'
import { scanLogSlice } from './find-account.js'

/** The read-only steps that need the most CPU time. Their inputs and results can be cloned, so that a worker thread can run them. */
const logTasks = { scanLogSlice, planRoomExpiry }

type LogTasks = typeof logTasks
export type LogTaskRunner = <Name extends keyof LogTasks>(name: Name, input: Parameters<LogTasks[Name]>[1]) => ReturnType<LogTasks[Name]>

/** Creates a runner that uses the current thread. */
export const createLocalTaskRunner = (log: EventLog & Pick<EventStore, 'syncRewrites'>): LogTaskRunner =>
  (async (name, input) => {
    await log.syncRewrites?.()
    return logTasks[name](log, input as never)
  }) as LogTaskRunner
