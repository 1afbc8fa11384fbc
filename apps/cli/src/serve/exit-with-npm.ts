import { readFileSync } from 'node:fs'
import { setInterval } from 'node:timers'
import { isatty } from 'node:tty'

/**
 * Stops the service when the `npm` or `npx` process that started it exits. npm signals only its shell, which exits without forwarding
 * the signal (npm/cli#6684). The service would otherwise keep running and keep the store locked.
 *
 * This has no effect if something else started the service, such as a service manager or a container runtime. A service that was
 * detached from its terminal with `nohup` also keeps running.
 */
export const exitWhenNpmExits = (): void => {
  const ancestors = findNpmAncestors()
  if (ancestors.length === 0) {
    return
  }
  // Check this now, because standard input stops being a TTY once the terminal is closed.
  const inTerminal = isatty(0)
  let hungUpAt = -Infinity
  process.on('SIGHUP', () => (hungUpAt = performance.now()))
  // There is no event for a parent's exit, so poll once per second. Each poll costs only a few system calls.
  const pollTimer = setInterval(() => {
    if (ancestors.every(isRunning)) {
      return
    }
    clearInterval(pollTimer)
    const wasDetached = !inTerminal && performance.now() - hungUpAt < 5000
    if (!wasDetached) {
      process.kill(process.pid, 'SIGTERM')
    }
  }, 1000).unref()
}

/** Returns the IDs of the ancestor processes up to and including npm, or an empty list if npm did not start this process. */
const findNpmAncestors = (): readonly number[] => {
  if (process.env['npm_lifecycle_event'] === undefined) {
    return []
  }
  // Only Linux has /proc. On other systems, npm's shell replaces itself with this program, so the parent is npm.
  if (process.platform !== 'linux') {
    return [process.ppid]
  }
  const ancestors: number[] = []
  for (let pid = process.ppid; pid > 1;) {
    const { name, parent } = readProcessInfo(pid)
    ancestors.push(pid)
    if (/^npm\b/.test(name)) {
      return ancestors
    }
    pid = parent
  }
  return []
}

/** Parses `PID (NAME) STATE PARENT …`, in which the name may contain any character. See proc_pid_stat(5). */
const readProcessInfo = (pid: number): { name: string; parent: number } => {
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
