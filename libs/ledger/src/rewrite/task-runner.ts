import type { EventLog } from '#store'

type LogTasks = Record<string, (log: EventLog, input: never) => Promise<unknown>>

/** Runs a read-only step by name. Inputs and results can be cloned, so that a worker thread can run the step. */
export type TaskRunner<Tasks extends LogTasks> = <Name extends keyof Tasks>(
  name: Name,
  input: Parameters<Tasks[Name]>[1],
) => ReturnType<Tasks[Name]>

/** Creates a runner that uses the current thread. */
export const createTaskRunner = <Tasks extends LogTasks>(log: EventLog, tasks: Tasks): TaskRunner<Tasks> =>
  (async (name, input) => {
    await log.syncRewrites()
    return tasks[name]!(log, input)
  }) as TaskRunner<Tasks>
