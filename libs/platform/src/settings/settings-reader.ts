import type { BlockList } from 'node:net'
import { hasMinPrefixLength, parseIpRanges } from './addresses.js'
import type { Environment } from './environment.js'
import type { SettingProblem } from './settings-error.js'

export type SettingsReader = ReturnType<typeof createSettingsReader>

/**
 * Reads variables by type, and collects all problems instead of stopping at the first. An empty variable counts as unset.
 * Messages describe the expected value and never repeat the actual one, which may be a misplaced secret.
 */
export const createSettingsReader = (env: Environment) => {
  const problems: SettingProblem[] = []
  const report = (variable: string, message: string): void => {
    problems.push({ variable, message })
  }

  /** The variables that have been read. Any other variable that looks like a setting is reported as a mistake. */
  const known = new Set<string>()
  const string = (variable: string): string | undefined => {
    known.add(variable)
    return env[variable]?.trim() || undefined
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
    const chosen = options.find((option) => option === value)
    if (chosen === undefined) {
      report(variable, `must be one of ${options.filter((option) => option !== '').join(', ')}`)
    }
    return chosen ?? fallback
  }

  const list = (variable: string): string[] =>
    (string(variable) ?? '')
      .split(',')
      .map((item) => item.trim())
      .filter((item) => item !== '')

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

  return { env, problems, known, report, string, integer, decimal, choice, list, url, ipRanges }
}
