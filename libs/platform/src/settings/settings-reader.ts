import { constants, existsSync } from 'node:fs'
import type { BlockList } from 'node:net'
import { resolve } from 'node:path'
import { readSmallFile } from '#files'
import { decodeText, findEncodingProblem } from '#formats'
import { hasMinPrefixLength, parseIpRanges } from './addresses.js'
import type { Environment } from './environment.js'
import { checkFileAccess } from './file-checks.js'
import { expandHomeDirectory, hasPlaceholder, hasShellSyntax, hasStrayQuote, unquote } from './raw-values.js'
import type { SettingProblem } from './settings-error.js'

const placeholderMessage = 'contains a variable that was not expanded, such as ${NAME}. Write the value itself'

export type SettingsReader = ReturnType<typeof createSettingsReader>

/**
 * Reads variables by type, and collects all problems instead of stopping at the first. An empty variable counts as unset.
 * Messages describe the expected value and never repeat the actual one, which may be a misplaced secret.
 */
export const createSettingsReader = (env: Environment) => {
  const problems: SettingProblem[] = []
  /**
   * The variables whose values could not be read. They count as unset, and further errors about them are suppressed because those errors
   * would be misleading.
   */
  const unreadable = new Set<string>()
  const report = (variable: string, message: string): void => {
    if (!unreadable.has(variable)) {
      problems.push({ variable, message })
    }
  }
  const reject = (variable: string, message: string): undefined => {
    report(variable, message)
    unreadable.add(variable)
    return undefined
  }

  /** The variables that have been read. Any other variable that looks like a setting is reported as a mistake. */
  const known = new Set<string>()
  const string = (variable: string): string | undefined => {
    known.add(variable)
    const value = unquote(env[variable] ?? '')
    if (hasPlaceholder(value)) {
      return reject(variable, placeholderMessage)
    }
    if (hasStrayQuote(value)) {
      return reject(variable, 'has quotes around only a part of its value. Remove the quotes and any trailing comment')
    }
    return value || undefined
  }

  /**
   * Removes the quotes from a path and expands `~`. Rejects a path that is probably a mistake and would make the service start in an empty
   * directory.
   */
  const resolvePath = (variable: string, rawPath: string): string | undefined => {
    const intendedPath = expandHomeDirectory(unquote(rawPath))
    if (existsSync(intendedPath)) {
      return intendedPath
    }
    if (/\p{Cc}/u.test(intendedPath)) {
      return reject(
        variable,
        'contains a control character. In double quotes, \\n is a line break, so use single quotes for a Windows path',
      )
    }
    if (hasShellSyntax(intendedPath) || hasStrayQuote(intendedPath)) {
      return reject(variable, 'contains shell syntax that was not expanded, such as $HOME, ~user, or a comment. Write the full path')
    }
    // The expanded path does not exist, but the literal one (with `~` or quotes) does. It may hold a ledger, so do not start a new one.
    if (rawPath !== '' && existsSync(rawPath)) {
      return reject(
        variable,
        `means ${intendedPath}, which does not exist, but ${resolve(rawPath)} does. Move it there, or use its full path`,
      )
    }
    return intendedPath
  }
  const path = (variable: string): string | undefined => string(variable) && resolvePath(variable, env[variable]!.trim())

  /** Reads a secret from the variable `NAME`, or from the file that `NAME_FILE` points to. */
  const secret = (variable: string): string | undefined => {
    const fileVariable = `${variable}_FILE`
    const value = string(variable)
    const file = path(fileVariable)
    if (file === undefined && !unreadable.has(fileVariable)) {
      return value
    }
    if (value !== undefined) {
      return reject(variable, `and ${fileVariable} are both set. Set only one of them`)
    }
    const fileValue = file && readSecretFile(fileVariable, file)
    if (fileValue === undefined) {
      unreadable.add(variable)
    }
    return fileValue
  }
  const readSecretFile = (fileVariable: string, file: string): string | undefined => {
    let value: string
    try {
      value = unquote(decodeText(readSmallFile(file)))
    } catch (error) {
      // Do not print a nonexistent path, because the user may have set the variable to the secret instead of a file name.
      const problem = existsSync(file) ? `${file} cannot be read` : 'names a file that cannot be found'
      return reject(fileVariable, checkFileAccess(file, constants.R_OK) ?? `${problem} (${(error as NodeJS.ErrnoException).code})`)
    }
    if (value === '') {
      return reject(fileVariable, `${file} is empty. It must contain the value of the setting`)
    }
    const problem = findEncodingProblem(value) ?? (hasPlaceholder(value) ? placeholderMessage : undefined)
    return problem ? reject(fileVariable, `${file} ${problem}`) : value
  }

  const createNumberReader =
    (pattern: RegExp, describeRule: (min: number, max: number) => string) =>
    (variable: string, fallback: number, min: number, max: number): number => {
      const value = string(variable)
      if (value === undefined) {
        return fallback
      }
      if (pattern.test(value) && Number(value) >= min && Number(value) <= max) {
        return Number(value)
      }
      report(variable, describeRule(min, max))
      return fallback
    }
  const integer = createNumberReader(/^\d{1,15}$/, (min, max) => `must be a whole number from ${min} to ${max}`)
  const decimal = createNumberReader(/^\d{1,9}(\.\d{1,9})?$/, (min, max) => `must be a number from ${min} to ${max}, such as 0.5`)

  const choice = <Value extends string>(variable: string, fallback: Value, options: readonly Value[]): Value => {
    const value = string(variable) ?? fallback
    const normalizedValue = /^(true|false)$/i.test(value) ? value.toLowerCase() : value
    const chosen = options.find((option) => option === normalizedValue)
    if (chosen === undefined) {
      report(variable, `must be one of ${options.filter((option) => option !== '').join(', ')}`)
    }
    return chosen ?? fallback
  }

  const list = (variable: string): string[] => splitList(string(variable))
  const secretList = (variable: string): string[] => splitList(secret(variable))

  const url = (variable: string): URL | undefined => {
    const value = string(variable)
    if (value === undefined) {
      return undefined
    }
    const parsed = URL.parse(value)
    if (parsed && /^https?:$/.test(parsed.protocol) && !parsed.username && !parsed.password && !parsed.search && !parsed.hash) {
      return parsed
    }
    report(variable, 'must be an http:// or https:// URL without credentials, a query, or a fragment')
    return undefined
  }

  const ipRanges = (variable: string, minPrefixLength = { ipv4: 0, ipv6: 0 }): BlockList | undefined => {
    const entries = list(variable)
    if (entries.length === 0) {
      return undefined
    }
    const ranges = parseIpRanges(entries)
    if (ranges === undefined) {
      report(variable, 'must be a comma-separated list of IP addresses or ranges, such as 10.0.0.0/8 or 2001:db8::/32')
    } else if (!entries.every((range) => hasMinPrefixLength(range, minPrefixLength))) {
      const { ipv4, ipv6 } = minPrefixLength
      report(variable, `must not contain ranges wider than /${ipv4} (IPv6: /${ipv6}). List only the addresses that you need`)
    }
    return ranges
  }

  return { env, problems, known, report, string, path, resolvePath, secret, secretList, integer, decimal, choice, list, url, ipRanges }
}

/** Splits at commas, and also at line breaks, because a file may have one item per line. */
const splitList = (value = ''): string[] =>
  value
    .split(/[,\n]/)
    .map(unquote)
    .filter((item) => item !== '')
