import { readFileSync } from 'node:fs'
import { parseEnv } from 'node:util'
import { SettingsError } from './settings-error.js'

export type Environment = Readonly<Record<string, string | undefined>>

/**
 * The environment, with what it leaves open filled in from a `.env` file. An empty variable counts as unset, here as everywhere.
 * @param file as people have it: UTF-8 or UTF-16, with or without a byte order mark, any line ends, quotes, `export`. It need not exist.
 * @throws SettingsError when it cannot be read, or names a variable in a line that sets none: a setting would be lost without a word.
 */
export const withEnvFile = (env: Environment, file: string): Environment => {
  const text = readText(file)
  const unset = [...text.matchAll(/^[ \t]*(?:export\s+)?([A-Z]+(?:_[A-Z]+)+)\b(?![ \t]*=)/gm)].map(([, name]) => name!)
  if (unset.length > 0) {
    throw new SettingsError(unset.map((variable) => ({ variable, message: `is in ${file} without a value: write ${variable}=VALUE` })))
  }
  return { ...parseEnv(text), ...Object.fromEntries(Object.entries(env).filter(([, value]) => value?.trim())) }
}

const readText = (file: string): string => {
  try {
    return decode(readFileSync(file)).replaceAll(/\r\n?/g, '\n')
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT') {
      return ''
    }
    throw new SettingsError([{ variable: file, message: `cannot be read (${code ?? 'unknown reason'})` }])
  }
}

/** Names and most values are ASCII: in UTF-16 every other byte is then 0, and which one shows the order. The decoder drops the mark. */
const decode = (bytes: Buffer): string => {
  const [first, second] = bytes
  const isLittle = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0)
  const isBig = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0)
  return new TextDecoder(isLittle ? 'utf-16le' : isBig ? 'utf-16be' : 'utf-8').decode(bytes)
}

/** They are about any vendor, a sandbox too. */
const limits = ['LIVE_RATE_LIMIT', 'LIVE_TIMEOUT_MS']

/** The variables that are set and say that there is a vendor, whether their names are right or not. */
export const listVendorVariables = (env: Environment): readonly string[] =>
  Object.keys(env).filter((name) => /^\W*LIVE_/i.test(name) && !limits.includes(name) && !isKubernetesVariable(name) && env[name]?.trim())

/**
 * True if a vendor is set. Only without one may a stand-in take its place: a lost or misspelt variable must not turn the record of real
 * rooms over to an empty vendor.
 */
export const isVendorConfigured = (env: Environment): boolean => listVendorVariables(env).length > 0

/** Kubernetes gives each container variables for all services beside it: `EVENTSTORE_SERVICE_HOST`, `LIVE_PORT_80_TCP_ADDR`. */
export const isKubernetesVariable = (name: string): boolean =>
  /_(SERVICE_(HOST|PORT(_\w+)?)|PORT(_\d+_(TCP|UDP)(_(PROTO|PORT|ADDR))?)?)$/.test(name)
