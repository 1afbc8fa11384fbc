import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'

/** An EventStoreDB that a command of the user runs, so that it can be killed. */
export interface OwnServer {
  readonly url: string
  /** Returns when it answers. @returns milliseconds that took */
  start(): Promise<number>
  runs(): boolean
  /** SIGKILL to it and all that it started. */
  kill(): Promise<void>
}

/** Milliseconds for a server to answer. */
const patience = 60_000

export interface OwnServerOptions {
  /** For the shell: runs an EventStoreDB in the foreground that listens on `$PORT`, without TLS, with its files in `$DATA`. */
  readonly command: string
  /** For the shell: kills it, where it is no child of the command (a container is not); the command is to end with it. */
  readonly killCommand: string | undefined
  readonly port: number
  readonly data: string
  /** What else the commands find in their environment. */
  readonly more?: Readonly<Record<string, string>>
}

export const ownServer = ({ command, killCommand, port, data, more }: OwnServerOptions): OwnServer => {
  const env = { ...process.env, PORT: String(port), DATA: data, ...more }
  const url = `esdb://127.0.0.1:${port}?tls=false`
  let child: ReturnType<typeof spawn> | undefined
  let output = ''
  // An interrupted run leaves no server behind.
  const runs = (): boolean => child !== undefined && child.exitCode === null && child.signalCode === null
  process.once('exit', () => void (runs() && killCommand === undefined && process.kill(-child!.pid!, 'SIGKILL')))
  const hear = (text: Buffer): void => void (output = (output + text.toString()).slice(-4000))
  return {
    url,
    runs,
    start: async () => {
      const begun = performance.now()
      // A process group of its own: what the shell starts is killed with it.
      child = spawn('sh', ['-c', command], {
        env,
        stdio: ['ignore', 'pipe', 'pipe'],
        detached: true,
      })
      child.stdout!.on('data', hear)
      child.stderr!.on('data', hear)
      for (;;) {
        if (!runs() || performance.now() - begun > patience) {
          throw new Error(`The command runs no server on ${port}:\n${output}`)
        }
        if (await answers(port)) {
          return performance.now() - begun
        }
        await delay(50)
      }
    },
    kill: async () => {
      if (child?.pid === undefined || !runs()) {
        return
      }
      const gone = once(child, 'exit')
      if (killCommand === undefined) {
        process.kill(-child.pid, 'SIGKILL')
      } else {
        spawn('sh', ['-c', killCommand], { env, stdio: 'ignore' })
      }
      await gone
    },
  }
}

/** Whether it calls itself alive. */
const answers = (port: number): Promise<boolean> =>
  fetch(`http://127.0.0.1:${port}/health/live`).then(
    ({ ok }) => ok,
    () => false,
  )
