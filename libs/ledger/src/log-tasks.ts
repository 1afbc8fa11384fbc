import type { EventLog } from '#store'
import { scanLogSlice } from './erasure/find-account.js'
import { planRoomExpiry } from './retention/expired-data.js'
import { createTaskRunner, type TaskRunner } from './rewrite/task-runner.js'

/** The read-only steps that need the most CPU time. The service runs them in a worker thread. */
const logTasks = { scanLogSlice, planRoomExpiry }

export type LogTaskRunner = TaskRunner<typeof logTasks>

export const createLocalTaskRunner = (log: EventLog): LogTaskRunner => createTaskRunner(log, logTasks)
