import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import { readSmallFile } from '#files'
import { decodeText } from '#formats'
import { readEnvFileVariables } from './env-file.js'
import { isVendorConfigured, type Environment } from './environment.js'
import { unquote } from './raw-values.js'
import { listOverriddenSettings, listSecretFiles, selectSettings } from './setting-variables.js'
import { getFileVersion, type SettingsComparison } from './settings-report.js'

/**
 * Remembers what the service has read at its start, and compares that with the files as they are now. The values stay in this process's
 * memory. Even a stored hash would let its reader guess a password.
 */
export class StartupSettings {
  readonly #startedAt = Date.now()
  readonly #envFile: string
  readonly #isSandbox: boolean
  readonly #fileValues: Environment
  /** The values of the environment and the file together. */
  readonly #valuesInUse: Environment
  readonly #overridden: readonly string[]
  readonly #secretFiles: readonly { readonly name: string; readonly path: string; readonly secret: string | undefined }[]
  #lastComparison: SettingsComparison | undefined

  /**
   * Create it just before the settings are read, so that an edit between the two reads is reported rather than missed.
   * @throws SettingsError if the file is unreadable
   */
  constructor(processEnv: Environment, envFile: string) {
    const fileVariables = readEnvFileVariables(envFile)
    this.#envFile = resolve(envFile)
    this.#isSandbox = !isVendorConfigured(processEnv) && !isVendorConfigured(fileVariables)
    this.#fileValues = selectSettings(fileVariables, this.#isSandbox)
    this.#valuesInUse = { ...this.#fileValues, ...selectSettings(processEnv, this.#isSandbox) }
    this.#overridden = listOverriddenSettings(processEnv, fileVariables)
    this.#secretFiles = listSecretFiles(this.#valuesInUse).map(({ name, path }) => ({ name, path, secret: tryReadSecret(path) }))
  }

  /** It is cheap and never throws. The files are read only if one of them has changed since the last call. */
  compare(): SettingsComparison {
    const paths = [this.#envFile, ...this.#secretFiles.map(({ path }) => path)]
    const fileVersions = Object.fromEntries(paths.map((path) => [path, getFileVersion(path)]))
    if (!this.#lastComparison || paths.some((path) => this.#lastComparison?.fileVersions[path] !== fileVersions[path])) {
      this.#lastComparison = {
        startedAt: this.#startedAt,
        fileVersions,
        namesInUse: Object.keys(this.#valuesInUse),
        overridden: this.#overridden,
        problem: this.#findProblem(),
      }
    }
    return this.#lastComparison
  }

  #findProblem(): string | undefined {
    let changedLines: readonly string[]
    try {
      changedLines = isSpecialFile(this.#envFile) ? [] : this.#listChangedLines()
    } catch {
      return `The running service can no longer read ${this.#envFile}, so it would not start again. Give the file to the service's user`
    }
    const changedSecrets = this.#secretFiles.filter(({ path, secret }) => (tryReadSecret(path) ?? secret) !== secret)
    const names = [...new Set([...changedLines, ...changedSecrets.map(({ name }) => name)])].toSorted()
    return names.length === 0
      ? undefined
      : `${names.join(', ')} changed after the service started. Restart the service, which uses the earlier settings until then`
  }

  /**
   * A variable that only the environment sets, or that overrides its line, is intended. One that merely equals its line may have been
   * copied from the file by a supervisor, as with systemd's `EnvironmentFile`, so a change to that line counts.
   */
  #listChangedLines(): readonly string[] {
    const currentValues = selectSettings(readEnvFileVariables(this.#envFile), this.#isSandbox)
    return Object.keys({ ...this.#fileValues, ...currentValues }).filter((name) => {
      const value = currentValues[name]
      return value !== this.#fileValues[name] && value !== this.#valuesInUse[name] && !this.#overridden.includes(name)
    })
  }
}

/** Reading a pipe could block, or take its content away from the code that loads the settings. */
const isSpecialFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === false

const tryReadSecret = (path: string): string | undefined => {
  try {
    return isSpecialFile(path) ? undefined : unquote(decodeText(readSmallFile(path)))
  } catch {
    return undefined
  }
}
