import type { BlockList } from 'node:net'
import type { Environment } from './environment.js'
import { hasMinPrefixLength, parseIpRanges } from './addresses.js'
import type { SettingProblem } from './settings-error.js'

export type SettingsReader = ReturnType<typeof createSettingsReader>

/**
 * Reads variables and notes what is wrong with them, instead of stopping at the first. An empty variable counts as unset.
 * A complaint says what would be right and never repeats the value: it may be a secret that stands in the wrong place.
 */
export const createSettingsReader = (env: Environment) => {
  const problems: SettingProblem[] = []
  const complain = (variable: string, message: string): void => void problems.push({ variable, message })
  /** Names that were read are known; any other name that looks like a setting is a slip. */
  const known = new Set<string>()
  const text = (variable: string): string | undefined => {
    known.add(variable)
    return env[variable]?.trim() || undefined
  }

  const numeric =
    (form: RegExp, rule: (min: number, max: number) => string) =>
    (variable: string, fallback: number, min: number, max: number): number => {
      const value = text(variable)
      if (value === undefined) {
        return fallback
      }
      if (form.test(value) && Number(value) >= min && Number(value) <= max) {
        return Number(value)
      }
      complain(variable, rule(min, max))
      return fallback
    }
  const integer = numeric(/^\d{1,15}$/, (min, max) => `must be a whole number from ${min} to ${max}`)
  const decimal = numeric(/^\d{1,9}(\.\d{1,9})?$/, (min, max) => `must be a number from ${min} to ${max}, such as 0.5`)
  const choice = <Value extends string>(variable: string, fallback: Value, values: readonly Value[]): Value => {
    const value = text(variable) ?? fallback
    const chosen = values.find((one) => one === value)
    if (chosen === undefined) {
      complain(variable, `must be one of ${values.filter((one) => one !== '').join(', ')}`)
    }
    return chosen ?? fallback
  }
  const list = (variable: string): string[] =>
    (text(variable) ?? '')
      .split(',')
      .map((item) => item.trim())
      .filter((item) => item !== '')
  const url = (variable: string): URL | undefined => {
    const value = text(variable)
    if (value === undefined) {
      return undefined
    }
    const parsed = URL.parse(value)
    if (parsed && /^https?:$/.test(parsed.protocol) && !parsed.username && !parsed.password && !parsed.search && !parsed.hash) {
      return parsed
    }
    complain(variable, 'must be an address that begins with http:// or https://, without user, query or #')
    return undefined
  }
  /** @param widest fewest bits that a range may fix, for each version */
  const ranges = (variable: string, widest = { ipv4: 0, ipv6: 0 }): BlockList | undefined => {
    const given = list(variable)
    if (given.length === 0) {
      return undefined
    }
    const read = parseIpRanges(given)
    if (read === undefined) {
      complain(variable, 'must be a comma-separated list of addresses or ranges such as 10.0.0.0/8 or 2001:db8::/32')
    } else if (!given.every((range) => hasMinPrefixLength(range, widest))) {
      complain(variable, `must not hold ranges wider than /${widest.ipv4} (IPv6: /${widest.ipv6}): name the addresses that are meant`)
    }
    return read
  }
  return { env, problems, known, complain, text, integer, decimal, choice, list, url, ranges }
}
