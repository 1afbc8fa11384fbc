import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'

/** An EventStoreDB server that is started with a user-supplied command, so that tests can kill it. */
export interface KillableServer {
  readonly url: string
  /** Starts the server and waits until it responds. Returns the startup time in milliseconds. */
  start(): Promise<number>
  isRunning(): boolean
  /** Suspends the server's processes for a time. Its connections stay open. */
  freeze(ms: number): Promise<void>
  /** Sends SIGKILL to the server and all of its child processes. */
  kill(): Promise<void>
}

/** The startup timeout, in milliseconds. */
const startupTimeoutMs = 60_000

export interface KillableServerOptions {
  /** A shell command that runs EventStoreDB in the foreground without TLS, listening on `$PORT` and storing its files in `$DATA`. */
  readonly command: string
  /** A shell command that kills the server if it is not a child of `command`, such as a container. `command` must then exit too. */
  readonly killCommand: string | undefined
  readonly port: number
  readonly data: string
  /** Additional environment variables for both commands. */
  readonly extraEnv?: Readonly<Record<string, string>>
}

export const createKillableServer = ({ command, killCommand, port, data, extraEnv }: KillableServerOptions): KillableServer => {
  const env = { ...process.env, PORT: String(port), DATA: data, ...extraEnv }
  const url = `esdb://127.0.0.1:${port}?tls=false`
  let child: ReturnType<typeof spawn> | undefined
  let output = ''
  // The exit handler below ensures that an interrupted run leaves no server behind.
  const isRunning = (): boolean => child !== undefined && child.exitCode === null && child.signalCode === null
  process.once('exit', () => void (isRunning() && killCommand === undefined && process.kill(-child!.pid!, 'SIGKILL')))
  const captureOutput = (text: Buffer): void => void (output = (output + text.toString()).slice(-4000))
  return {
    url,
    isRunning,
    start: async () => {
      const startTime = performance.now()
      // Use a separate process group, so that killing the shell also kills its children.
      child = spawn('sh', ['-c', command], {
        env,
        stdio: ['ignore', 'pipe', 'pipe'],
        detached: true,
      })
      child.stdout!.on('data', captureOutput)
      child.stderr!.on('data', captureOutput)
      for (;;) {
        if (!isRunning() || performance.now() - startTime > startupTimeoutMs) {
          throw new Error(`The command did not start a server on port ${port}:\n${output}`)
        }
        if (await isLive(port)) {
          return performance.now() - startTime
        }
        await delay(50)
      }
    },
    freeze: async (ms) => {
      process.kill(-child!.pid!, 'SIGSTOP')
      await delay(ms)
      process.kill(-child!.pid!, 'SIGCONT')
    },
    kill: async () => {
      if (child?.pid === undefined || !isRunning()) {
        return
      }
      const exit = once(child, 'exit')
      if (killCommand === undefined) {
        process.kill(-child.pid, 'SIGKILL')
      } else {
        spawn('sh', ['-c', killCommand], { env, stdio: 'ignore' })
      }
      await exit
    },
  }
}

/** Returns whether the server's liveness check succeeds. */
const isLive = (port: number): Promise<boolean> =>
  fetch(`http://127.0.0.1:${port}/health/live`).then(
    ({ ok }) => ok,
    () => false,
  )
