import { fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'

/** A benchmark helper that runs as a child process and exits with its parent. */
export interface BenchProcess {
  readonly pid: number
  /** Sends one request at a time. @throws Error if the child fails or exits */
  ask<Answer>(question: object): Promise<Answer>
  end(): Promise<void>
}

/** @param program a path relative to test/bench */
export const startChild = (program: string, args: readonly string[] = []): BenchProcess => {
  const child = fork(fileURLToPath(new URL(program, import.meta.url)), args, { serialization: 'advanced' })
  const ended = once(child, 'exit')
  child.setMaxListeners(0)
  return {
    pid: child.pid!,
    ask: async <Answer>(question: object) => {
      child.send(question)
      const answer: unknown = await Promise.race([
        once(child, 'message').then(([message]) => message),
        ended.then(() => ({ failed: 'it has ended' })),
      ])
      if (typeof answer === 'object' && answer && 'failed' in answer) {
        throw new Error(`${program}: ${String(answer.failed)}`)
      }
      return answer as Answer
    },
    end: async () => {
      child.kill('SIGKILL')
      await ended
    },
  }
}

/** Runs in the child process and handles each request from the parent. */
export const serveParentRequests = <Question, Answer>(answer: (question: Question) => Promise<Answer>): void => {
  process.on('message', (question: Question) => {
    answer(question).then(
      (value) => process.send!(value),
      (error: unknown) => process.send!({ failed: error instanceof Error ? error.stack : String(error) }),
    )
  })
  process.on('disconnect', () => process.exit())
}
