import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { getInboxPath } from '#ledger/inbox'
import { getLocalUrl, getSettingsReportPath, type Settings, type SettingsReport } from '#platform/settings'
import { getErrorCode } from '../common/run-command.js'
import { isInUse } from './is-in-use.js'

/** Prefers the running service's own `HOST` and `PORT`, because its unit may set them, or `.env` may have changed since its start. */
export const findServiceUrl = ({ dataDir, host, port }: Pick<Settings, 'dataDir' | 'host' | 'port'>): string => {
  const report = readReportOfRunningService(dataDir)
  const reportedUrl = report?.hostname === hostname() ? report.localUrl : undefined
  return reportedUrl ?? getLocalUrl(host, port)
}

/** A process ID can be reused, and an older release locks the inbox without replacing the report, so both must agree. */
export const readReportOfRunningService = (dataDir: string): SettingsReport | undefined => {
  try {
    const report = JSON.parse(readFileSync(getSettingsReportPath(dataDir), 'utf8')) as SettingsReport
    return isRunning(report.pid) && isInUse(getInboxPath(dataDir)) ? report : undefined
  } catch {
    return undefined
  }
}

const isRunning = (pid: number): boolean => {
  try {
    // Signal 0 is never delivered.
    return process.kill(pid, 0)
  } catch (error) {
    return getErrorCode(error) === 'EPERM'
  }
}
