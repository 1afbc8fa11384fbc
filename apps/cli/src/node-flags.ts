/**
 * The Node flags that the service always runs with. See docs/adr/001-node-24-from-npm.md for the measurements behind them.
 * `bin/room-ledger.js` also loads this file on Node 20.
 */
export const serviceNodeFlags: readonly string[] = ['--max-old-space-size=1536', '--max-semi-space-size=8']

const userOptions = (): string => [...process.execArgv, process.env['NODE_OPTIONS'] ?? ''].join(' ').replaceAll('_', '-')

/** Returns the service's flags that are not set yet. A value on the command line or in `NODE_OPTIONS` takes precedence. */
export const findMissingFlags = (): string[] => serviceNodeFlags.filter((flag) => !userOptions().includes(flag.split('=')[0]!))

/**
 * Replaces this process with the same command plus the service's flags, because V8 sizes its heap before any JavaScript runs.
 * The process keeps its ID and standard streams. Windows cannot replace a process, so Node's defaults apply there.
 */
export const restartWithServiceFlags = (): void => {
  const missingFlags = findMissingFlags()
  // A restart would disconnect a debugger or an IPC channel.
  const hasConnection = userOptions().includes('--inspect') || process.channel !== undefined
  if (missingFlags.length === 0 || hasConnection || process.platform === 'win32') {
    return
  }
  process.execve?.(process.execPath, [process.execPath, ...missingFlags, ...process.execArgv, ...process.argv.slice(1)], process.env)
}
