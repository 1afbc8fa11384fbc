import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { serviceNodeFlags } from '../../../apps/cli/src/node-flags.js'
import { buildProgram } from './build-program.js'

/** The directory that contains the bundled `dist`. The bundle is built when the first test that needs it is loaded. */
export const programBuildDirectory = await buildProgram()

/** Replaces exit code 0 if the service abandoned its shutdown, so that a test that expects 0 still detects a shutdown that hangs. */
export const zeroAtTimeLimit = '0 at the time limit'

export interface Program {
  readonly pid: number
  stdout(): string
  stderr(): string
  /** Returns standard output and standard error together, for use in failure messages. */
  output(): string
  /**
   * Waits until standard output matches a pattern.
   * @throws Error with the output if the program exits first or two minutes pass
   */
  waitForOutput(pattern: RegExp): Promise<RegExpExecArray>
  kill(signal: NodeJS.Signals): void
  hasEnded(): boolean
  /** Resolves with the exit code, signal, and running time when the program exits. */
  readonly ended: Promise<{ code: number | typeof zeroAtTimeLimit | null; signal: NodeJS.Signals | null; afterMs: number }>
}

/** Runs `room-ledger serve` without inheriting any environment variable except PATH. */
export const serve = (cwd: string, env: Readonly<Record<string, string>>): Program => runProgram(['serve'], env, cwd)

const preloadFlags = [
  fileURLToPath(new URL('end-with-parent.mjs', import.meta.url)),
  // Use the bundled copy, because stripping the source's types would double Node's startup time.
  join(programBuildDirectory, 'dist/test/support/runner/network-guard.js'),
].map((file) => `--import=${file}`)

/**
 * Runs `room-ledger` as a child process without inheriting any environment variable except PATH.
 * @param buildDirectory the directory that contains `dist`
 * @param launcher a command that runs its remaining arguments, such as `nsenter`
 */
export const runProgram = (
  args: readonly string[],
  env: Readonly<Record<string, string>>,
  cwd?: string,
  buildDirectory = programBuildDirectory,
  launcher: readonly string[] = [],
): Program => {
  const startedAt = performance.now()
  const [command, ...launcherArgs] = [...launcher, process.execPath]
  const child = spawn(
    command,
    [...launcherArgs, ...serviceNodeFlags, ...preloadFlags, join(buildDirectory, 'dist/apps/cli/src/main.js'), ...args],
    {
      cwd,
      env: { PATH: process.env['PATH'], ...env, ENDS_WITH_PARENT: 'true' },
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    },
  )
  let stdout = ''
  let stderr = ''
  child.stdout!.setEncoding('utf8').on('data', (text: string) => (stdout += text))
  child.stderr!.setEncoding('utf8').on('data', (text: string) => (stderr += text))
  const ended = once(child, 'close').then(([code, signal]) => ({
    code: code === 0 && stderr.includes('The shutdown reached its time limit') ? zeroAtTimeLimit : (code as number | null),
    signal: signal as NodeJS.Signals | null,
    afterMs: performance.now() - startedAt,
  }))
  const output = (): string => `${stdout}\n${stderr}`

  return {
    pid: child.pid!,
    stdout: () => stdout,
    stderr: () => stderr,
    output,
    waitForOutput: async (pattern) => {
      for (const deadline = Date.now() + 120_000; ;) {
        const match = pattern.exec(stdout)
        if (match) {
          return match
        }
        if (child.exitCode !== null || child.signalCode !== null || Date.now() > deadline) {
          throw new Error(`The program exited or timed out before it printed ${pattern}. Output:\n${output()}`)
        }
        await new Promise((resolve) => setTimeout(resolve, 20))
      }
    },
    kill: (signal) => void child.kill(signal),
    hasEnded: () => child.exitCode !== null || child.signalCode !== null,
    ended,
  }
}

/** Waits until the program is listening and returns its URL. */
export const waitForUrl = async (program: Program): Promise<string> => (await program.waitForOutput(/listening on (http[^\s",]+)/))[1]!
