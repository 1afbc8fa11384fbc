import { fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'

/** A benchmark helper that runs as a child process and exits with its parent. */
export interface BenchProcess {
  readonly pid: number
  /** Sends one request at a time. @throws Error if the child fails or exits */
  request<Result>(job: object): Promise<Result>
  stop(): Promise<void>
}

/** @param program a path relative to test/bench */
export const startChild = (program: string, args: readonly string[] = []): BenchProcess => {
  const child = fork(fileURLToPath(new URL(program, import.meta.url)), args, { serialization: 'advanced' })
  const exitPromise = once(child, 'exit')
  child.setMaxListeners(0)
  return {
    pid: child.pid!,
    request: async <Result>(job: object) => {
      child.send(job)
      const response: unknown = await Promise.race([
        once(child, 'message').then(([message]) => message),
        exitPromise.then(() => ({ failed: 'The process exited before it responded.' })),
      ])
      if (typeof response === 'object' && response && 'failed' in response) {
        throw new Error(`${program}: ${String(response.failed)}`)
      }
      return response as Result
    },
    stop: async () => {
      child.kill('SIGKILL')
      await exitPromise
    },
  }
}

/** Runs in the child process and handles each request from the parent. */
export const serveParentRequests = <Job, Result>(handleJob: (job: Job) => Promise<Result>): void => {
  process.on('message', (job: Job) => {
    handleJob(job).then(
      (result) => process.send!(result),
      (error: unknown) => process.send!({ failed: error instanceof Error ? error.stack : String(error) }),
    )
  })
  process.on('disconnect', () => process.exit())
}
