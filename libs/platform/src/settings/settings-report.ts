import { statSync } from 'node:fs'
import { join } from 'node:path'

/** How the files compare with what the service read at its start. It has names and paths, but no value and nothing derived from one. */
export interface SettingsComparison {
  /** When the service read its settings, in Unix milliseconds. */
  readonly startedAt: number
  /** The version of `.env` and of each secret's file that was compared, by absolute path. */
  readonly fileVersions: Readonly<Record<string, string>>
  /** The settings that had a value at the start. */
  readonly namesInUse: readonly string[]
  /** The settings for which the service's environment had another value than `.env`. */
  readonly overridden: readonly string[]
  /** Says what has changed since the start, and what to do. Undefined if nothing has. */
  readonly problem?: string | undefined
}

/** What a running service tells `doctor`. */
export interface SettingsReport extends SettingsComparison {
  /** Tells the report of a running service from one that a killed service has left. */
  readonly pid: number
  /** The name of the machine or container in which `localUrl` is valid. */
  readonly hostname: string
  /** The URL for the service's `HOST` and `PORT`. Undefined if it listens on any free port, or on a socket from systemd. */
  readonly localUrl?: string | undefined
}

/** The file is not in `derived`, because a restore moves that directory while a service with `--inbox-only` runs. */
export const getSettingsReportPath = (dataDir: string): string => join(dataDir, 'settings-report.json')

/** Returns a string that changes whenever a regular file is written or replaced, or gets another owner or mode. */
export const getFileVersion = (path: string): string => {
  try {
    const stats = statSync(path, { bigint: true })
    // The size is left out, because it would reveal the length of a secret.
    return stats.isFile() ? `${stats.ino}:${stats.mtimeNs}:${stats.ctimeNs}` : 'special'
  } catch {
    return 'missing'
  }
}
