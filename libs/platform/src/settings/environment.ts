import { readFileSync } from 'node:fs'
import { parseEnv } from 'node:util'
import { decodeText } from '#formats'
import { unquote } from './raw-values.js'
import { SettingsError } from './settings-error.js'

export type Environment = Readonly<Record<string, string | undefined>>

/** Checks whether a variable has a value. An empty string or an empty pair of quotes counts as unset. */
export const isVariableSet = (env: Environment, variable: string): boolean => unquote(env[variable] ?? '') !== ''

/**
 * Fills in unset variables from a `.env` file. An empty variable counts as unset.
 * @param file The file's path. A missing file is ignored. The file may use UTF-8 or UTF-16, a byte order mark, any line endings, quotes,
 *   and `export`.
 * @throws SettingsError if the file is unreadable, or if a line has a variable name without `=`, which would otherwise be ignored silently.
 */
export const withEnvFile = (env: Environment, file: string): Environment => {
  const text = readText(file)
  const unassigned = [...text.matchAll(/^[ \t]*(?:export\s+)?([A-Z]+(?:_[A-Z]+)+)\b(?![ \t]*=)/gm)].map(([, name]) => name!)
  if (unassigned.length > 0) {
    throw new SettingsError(unassigned.map((variable) => ({ variable, message: `has no value in ${file}. Write it as ${variable}=VALUE` })))
  }
  return { ...parseEnv(text), ...Object.fromEntries(Object.entries(env).filter(([name]) => isVariableSet(env, name))) }
}

const readText = (file: string): string => {
  try {
    return decodeText(readFileSync(file)).replaceAll(/\r\n?/g, '\n')
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT') {
      return ''
    }
    throw new SettingsError([{ variable: file, message: `cannot be read (${code ?? 'unknown reason'})` }])
  }
}

/** These variables also apply to the sandbox, so setting them does not mean that the real vendor API is configured. */
const sharedVariables = ['LIVE_RATE_LIMIT', 'LIVE_TIMEOUT_MS', 'LIVE_RECORD_ON_AIR']

/** Lists the variables for the real vendor API that are set in the environment, including any with misspelled names. */
export const listVendorVariables = (env: Environment): readonly string[] =>
  Object.keys(env).filter(
    (name) => /^\W*LIVE_/i.test(name) && !sharedVariables.includes(name) && !isKubernetesVariable(name) && isVariableSet(env, name),
  )

/**
 * Checks whether any vendor variable is set. The service falls back to the sandbox only if none is set. Otherwise, one missing or
 * misspelled variable would connect a ledger of real rooms to an empty sandbox.
 */
export const isVendorConfigured = (env: Environment): boolean => listVendorVariables(env).length > 0

/** Recognizes the variables that Kubernetes injects for every service, such as `EVENTSTORE_SERVICE_HOST` and `LIVE_PORT_80_TCP_ADDR`. */
export const isKubernetesVariable = (name: string): boolean =>
  /_(SERVICE_(HOST|PORT(_\w+)?)|PORT(_\d+_(TCP|UDP)(_(PROTO|PORT|ADDR))?)?)$/.test(name)
