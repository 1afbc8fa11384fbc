import { existsSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { getReadModelFilePath } from '#index/projectors'
import {
  getFileVersion,
  listOverriddenSettings,
  listSecretFiles,
  readEnvFileVariables,
  selectSettings,
  type Environment,
  type SettingsReport,
} from '#platform/settings'
import { readReportOfRunningService } from './find-service.js'
import { createErrorFinding, createNoteFinding, createOkFinding, createSkippedFinding, type DoctorFinding } from './finding.js'
import { isInUse } from './is-in-use.js'

const topic = 'restart'
/** The service looks at its files every second. */
const reportTimeoutMs = 5_000
const pollIntervalMs = 100

export interface AppliedSettings {
  readonly findings: readonly DoctorFinding[]
  /** The settings that are set in `doctor`'s environment or in the service's, but not in both. The two may use different values. */
  readonly differingNames: readonly string[]
}

/**
 * Checks that the running service uses the settings that all other checks describe. It reads the service's report from `DATA_DIR`
 * instead of calling the service, so it needs no credential, and also works after a change to `PORT` or `HOST`.
 * @param env The environment merged with `.env`.
 */
export const checkAppliedSettings = async (dataDir: string, env: Environment): Promise<AppliedSettings> => {
  const envFile = resolve('.env')
  const files = [envFile, ...listSecretFiles(env).map(({ path }) => path)]
  const report = await waitForCurrentReport(dataDir, files)
  if (!report) {
    return { findings: explainMissingReport(dataDir, envFile), differingNames: [] }
  }
  const fileSettings = selectSettings(readEnvFileVariables(envFile))
  const ownNames = Object.keys(selectSettings(env))
  const unusedNames = ownNames.filter((name) => !report.namesInUse.includes(name))
  const unusedLines = unusedNames.filter((name) => name in fileSettings)
  const problem = report.problem ?? findUnseenChange(report, files, unusedLines)
  const overrides = report.overridden.filter((name) => name in fileSettings)
  const shellOnlyNames = unusedNames.filter((name) => !(name in fileSettings))
  const findings = [
    problem === undefined ? describeUnchanged(envFile) : createErrorFinding(topic, problem),
    ...overrides.map((name) =>
      createNoteFinding('service', `${name} in .env is ignored, because the running service's environment sets another value`),
    ),
    ...shellOnlyNames.map((name) => createNoteFinding('service', `${name} is set in this shell, but not for the running service`)),
  ]
  const serviceOnlyNames = report.namesInUse.filter((name) => !ownNames.includes(name))
  const shellOverrides = listOverriddenSettings(env, fileSettings)
  // The service reports the names of its settings, but not their values. If its environment and `doctor`'s both override a setting of
  // `.env`, assume that they use the same value, as they do when both run in one container.
  const overriddenInOne = [...overrides, ...shellOverrides].filter((name) => overrides.includes(name) !== shellOverrides.includes(name))
  return { findings, differingNames: [...shellOnlyNames, ...serviceOnlyNames, ...overriddenInOne] }
}

/** A container gets its settings as variables, and cannot see an edit of the file that they came from. */
const describeUnchanged = (envFile: string): DoctorFinding =>
  existsSync(envFile)
    ? createOkFinding(topic, 'no setting has changed since the service started')
    : createSkippedFinding(
        topic,
        'the environment was not checked, because there is no .env here. After changing it, restart the service, or recreate its container',
      )

const explainMissingReport = (dataDir: string, envFile: string): readonly DoctorFinding[] => {
  if (isInUse(getReadModelFilePath(dataDir, 'directory'))) {
    const reason = 'it is an older version, runs as another user, or cannot write to DATA_DIR'
    return [createSkippedFinding(topic, `not checked, because the service reports no settings: ${reason}. Restart it after any change`)]
  }
  const message = `not checked, because no running service reports from ${dataDir}. If you have changed DATA_DIR, restart the service`
  return existsSync(envFile) ? [createSkippedFinding(topic, message)] : []
}

/**
 * Covers the files that the report does not describe. A supervisor may read `.env` for a service in another directory, and a full disk
 * keeps the service from updating its report. Without the earlier values, any edit counts.
 */
const findUnseenChange = (report: SettingsReport, files: readonly string[], unusedLines: readonly string[]): string | undefined => {
  if (unusedLines.length > 0) {
    return `The running service started without ${unusedLines.join(', ')}. Restart it with this .env`
  }
  const changedFiles = files.filter((file) => {
    if (file in report.fileVersions) {
      return isOutdated(report, file)
    }
    const stats = statSync(file, { throwIfNoEntry: false })
    // No restart would get ahead of a time in the future.
    return stats?.isFile() && stats.mtimeMs > report.startedAt && stats.mtimeMs <= Date.now()
  })
  return changedFiles.length === 0
    ? undefined
    : `${changedFiles.join(', ')} changed after the service started. Restart the service, which uses the earlier settings until then`
}

const isOutdated = ({ fileVersions }: SettingsReport, file: string): boolean =>
  file in fileVersions && fileVersions[file] !== getFileVersion(file)

const waitForCurrentReport = async (dataDir: string, files: readonly string[]): Promise<SettingsReport | undefined> => {
  const deadline = performance.now() + reportTimeoutMs
  for (;;) {
    const report = readReportOfRunningService(dataDir)
    if (!report || !files.some((file) => isOutdated(report, file)) || performance.now() > deadline) {
      return report
    }
    await setTimeout(pollIntervalMs)
  }
}
