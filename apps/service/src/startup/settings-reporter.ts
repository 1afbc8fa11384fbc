import { rm } from 'node:fs/promises'
import { hostname } from 'node:os'
import { msUntilNextSecond, PeriodicTask } from '#async'
import { replaceFileAtomically } from '#files'
import type { Logger } from '#platform/logging'
import {
  getLocalUrl,
  getSettingsReportPath,
  type Settings,
  type SettingsComparison,
  type SettingsReport,
  type StartupSettings,
} from '#platform/settings'

/**
 * Maintains the file from which `doctor` learns whether this service needs a restart, and logs when it does. Start it only while this
 * process holds the inbox's lock, so that a second service in the same `DATA_DIR` cannot replace the first one's report.
 * @returns An object whose disposal deletes the file.
 */
export const startSettingsReporter = async (
  startupSettings: StartupSettings,
  { dataDir, host, port, inheritedSockets }: Settings,
  logger: Logger,
): Promise<AsyncDisposable> => {
  const path = getSettingsReportPath(dataDir)
  const localUrl = port === 0 || inheritedSockets.length > 0 ? undefined : getLocalUrl(host, port)
  const removeFile = (): Promise<void> => rm(path, { force: true }).catch(() => undefined)
  let savedComparison: SettingsComparison | undefined
  let loggedProblem: string | undefined
  const update = async (): Promise<void> => {
    const comparison = startupSettings.compare()
    if (comparison.problem !== undefined && comparison.problem !== loggedProblem) {
      logger.warn(comparison.problem)
    }
    loggedProblem = comparison.problem
    if (comparison !== savedComparison) {
      const report: SettingsReport = { ...comparison, pid: process.pid, hostname: hostname(), localUrl }
      await replaceFileAtomically(path, JSON.stringify(report))
      savedComparison = comparison
    }
  }
  // A full or read-only disk must not stop the service. `doctor` notices a missing or outdated report, and the next run tries again.
  const ignoreError = (): void => undefined
  await removeFile()
  await update().catch(ignoreError)
  const task = new PeriodicTask({ intervalMs: msUntilNextSecond, run: update, onError: ignoreError })
  task.start()
  return { [Symbol.asyncDispose]: () => task.stop().then(removeFile) }
}
