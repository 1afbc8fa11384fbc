/** The Node flags that the service always runs with. See docs/adr/001-node-and-typescript.md for the reason. */
export const serviceNodeFlags: readonly string[] = ['--max-old-space-size=1536', '--max-semi-space-size=8']

const userOptions = (): string => [...process.execArgv, process.env['NODE_OPTIONS'] ?? ''].join(' ').replaceAll('_', '-')

/** Returns the service's Node flags that the user has not already set on the command line or in `NODE_OPTIONS`. */
const findMissingFlags = (): string[] => serviceNodeFlags.filter((flag) => !userOptions().includes(flag.split('=')[0]!))

/**
 * Restarts this process in place with the service's Node flags, because V8's heap size cannot be changed after startup. The process keeps
 * its ID and standard streams. Windows does not support replacing a process, so Node's defaults apply there.
 */
export const restartWithServiceFlags = (): void => {
  const missingFlags = findMissingFlags()
  // A restart would disconnect a debugger or an IPC channel.
  const hasConnection = userOptions().includes('--inspect') || process.channel !== undefined
  // It would also close a socket from systemd, so the shipped unit sets the flags itself.
  const hasInheritedSocket = process.env['LISTEN_PID'] === String(process.pid)
  if (missingFlags.length === 0 || hasConnection || hasInheritedSocket || process.platform === 'win32') {
    return
  }
  process.execve?.(process.execPath, [process.execPath, ...missingFlags, ...process.execArgv, ...process.argv.slice(1)], process.env)
}
