import { readFileSync } from 'node:fs'
import { setInterval } from 'node:timers'
import { isatty } from 'node:tty'

/** How long after a SIGHUP the exit of npm or its shell is attributed to that signal. */
const hangupWindowMs = 5000

/**
 * Stops the service when the `npm` or `npx` process that started it is told to stop, or when its terminal is closed. npm forwards SIGTERM
 * and SIGINT only to its shell, which exits without forwarding them (npm/cli#6684). The service would otherwise keep the store locked.
 *
 * SIGHUP must never stop the service, but npm exits on that signal without forwarding it. So if npm exits and leaves its shell running, the
 * service keeps running too. None of this applies if something else started the service, such as a service manager.
 * @param onDetached called if the service keeps running without npm
 */
export const exitWhenNpmExits = (onDetached: () => void): void => {
  const ancestors = findNpmAncestors()
  if (ancestors.length === 0) {
    return
  }
  // Windows has no signal that npm could forward, so the exit of any ancestor stops the service there.
  const shells = process.platform === 'win32' ? ancestors : ancestors.slice(0, -1)
  const hadTerminal = isatty(0)
  let hungUpAt = -Infinity
  let isDetached = false
  process.on('SIGHUP', () => (hungUpAt = performance.now()))
  // There is no event for a parent's exit, so poll once per second. Each poll costs only a few system calls.
  const pollTimer = setInterval(() => {
    if (ancestors.every(isRunning)) {
      return
    }
    // Standard input stops being a TTY once the terminal is closed.
    const isTerminalClosed = hadTerminal && !isatty(0)
    const isShellStopped = !isDetached && !shells.every(isRunning) && performance.now() - hungUpAt > hangupWindowMs
    if (isTerminalClosed || isShellStopped) {
      clearInterval(pollTimer)
      process.kill(process.pid, 'SIGTERM')
    } else if (!isDetached) {
      isDetached = true
      onDetached()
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
