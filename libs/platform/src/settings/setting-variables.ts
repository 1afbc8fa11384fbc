import { resolve } from 'node:path'
import type { Environment } from './environment.js'
import { readSettings } from './load-settings.js'
import { expandHomeDirectory, unquote } from './raw-values.js'

export const listSettingNames = (): readonly string[] => [...readSettings({}).known]

/** The proxy variables are also read in lower case. */
export const isSetting = (name: string, settingNames: readonly string[]): boolean =>
  settingNames.includes(name) || /^(https?|no)_proxy$/.test(name)

/**
 * Returns the service's settings that have a value, in a form that can be compared: without quotes, and with `~` expanded.
 * @param hasBuiltInSandbox Includes the variables of the sandbox, which then starts and stops with the service.
 */
export const selectSettings = (env: Environment, hasBuiltInSandbox = false): Environment => {
  const settingNames = listSettingNames()
  const entries = Object.entries(env)
    .filter(([name]) => isSetting(name, settingNames) || (hasBuiltInSandbox && name.startsWith('SANDBOX_')))
    .map(([name, value = '']) => [name, expandHomeDirectory(unquote(value))] as const)
  return Object.fromEntries(entries.filter(([, value]) => value !== ''))
}

/** Lists the settings of a `.env` file for which the environment has another value. */
export const listOverriddenSettings = (env: Environment, fileVariables: Environment): readonly string[] => {
  const envValues = selectSettings(env)
  return Object.entries(selectSettings(fileVariables))
    .filter(([name, fileValue]) => {
      // Only a proxy variable has a lower-case name, which takes precedence.
      const envValue = envValues[name.toLowerCase()] ?? envValues[name]
      return envValue !== undefined && envValue !== fileValue
    })
    .map(([name]) => name)
}

/** Lists the files that hold the value of a secret setting, such as the one in `LIVE_SECRET_KEY_FILE`, with their absolute paths. */
export const listSecretFiles = (env: Environment): readonly { readonly name: string; readonly path: string }[] => {
  const settingNames = listSettingNames()
  return Object.entries(selectSettings(env))
    .filter(([name]) => name.endsWith('_FILE') && settingNames.includes(name.slice(0, -'_FILE'.length)))
    .map(([name, path]) => ({ name, path: resolve(path!) }))
}
