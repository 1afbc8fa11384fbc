import { readFileSync } from 'node:fs'
import { setInterval } from 'node:timers'
import { isatty } from 'node:tty'

/**
 * Stops the service when the `npm` or `npx` that started it has ended. npm sends a signal only to its shell, which ends without
 * passing it on (npm/cli#6684): the service would run on, and hold the store.
 *
 * Does nothing for a service that was started otherwise (by a service manager, in a container, detached), and lets one go on that was
 * separated from its terminal by `nohup`.
 */
export const exitWhenNpmExits = (): void => {
  const starters = startersUpToNpm()
  if (starters.length === 0) {
    return
  }
  // To be asked now: a terminal that is closed is none any more.
  const inTerminal = isatty(0)
  let hungUpAt = -Infinity
  process.on('SIGHUP', () => (hungUpAt = performance.now()))
  // Nothing reports the end of a parent, so this looks once a second. It costs a system call or three.
  const watch = setInterval(() => {
    if (starters.every(isRunning)) {
      return
    }
    clearInterval(watch)
    const wasDetached = !inTerminal && performance.now() - hungUpAt < 5000
    if (!wasDetached) {
      process.kill(process.pid, 'SIGTERM')
    }
  }, 1000).unref()
}

/** The processes between npm and this one, npm included; none if npm did not start it. */
const startersUpToNpm = (): readonly number[] => {
  if (process.env['npm_lifecycle_event'] === undefined) {
    return []
  }
  // Only Linux has /proc. Elsewhere the shell of npm replaces itself by the program.
  if (process.platform !== 'linux') {
    return [process.ppid]
  }
  const starters: number[] = []
  for (let pid = process.ppid; pid > 1;) {
    const { name, parent } = lookUp(pid)
    starters.push(pid)
    if (/^npm\b/.test(name)) {
      return starters
    }
    pid = parent
  }
  return []
}

/** `PID (NAME) STATE PARENT …`, where the name may hold anything: proc_pid_stat(5). */
const lookUp = (pid: number): { name: string; parent: number } => {
  try {
    const [, name = '', parent] = /\((.*)\) \S (\d+)/s.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))!
    return { name, parent: Number(parent) }
  } catch {
    return { name: '', parent: 0 }
  }
}

const isRunning = (pid: number): boolean => {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}
