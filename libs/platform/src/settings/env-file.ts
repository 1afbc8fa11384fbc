import { parseEnv } from 'node:util'
import { distance } from 'fastest-levenshtein'
import { readSmallFile } from '#files'
import { decodeText } from '#formats'
import { isKubernetesVariable, isVariableSet, type Environment } from './environment.js'
import { isSetting, listSettingNames } from './setting-variables.js'
import { SettingsError, type SettingProblem } from './settings-error.js'

interface EnvLine {
  readonly text: string
  /** Such as `line 3 of .env`. */
  readonly location: string
  /** The variable that the line assigns. Empty if the line is not a plain assignment. */
  readonly name: string
  readonly rawValue: string
}

const assignment = /^[ \t]*(?:export )?[ \t]*([\w.-]+)[ \t]*=(.*)$/

/**
 * Fills in unset variables from a `.env` file. An empty variable counts as unset.
 * @param file The file's path. A missing file is ignored. The file may use UTF-8, UTF-16 with a byte order mark, any line endings,
 *   quotes, and `export`.
 * @throws SettingsError if the file is unreadable, or if a line that is meant for a setting would be ignored or misread. Such a line is
 *   rejected instead of corrected, because a ledger may already exist at the location that applies without it. If the setting
 *   itself is also given, an ignored line only causes a warning, because it may belong to another program.
 */
export const withEnvFile = (env: Environment, file: string): Environment => {
  const { variables, lines } = readEnvFile(file)
  const settingNames = listSettingNames()
  const problems = lines.flatMap((line) => {
    const problem = checkIgnoredLine(line, variables, settingNames)
    const isHarmless = !problem || isGivenElsewhere(problem.variable, line, env, variables)
    return isHarmless ? (checkValue(line, variables, settingNames) ?? []) : problem
  })
  if (problems.length > 0) {
    throw new SettingsError(problems)
  }
  // Leave out other spellings of a setting, which would be rejected as unknown variables.
  const fileEntries = Object.entries(variables).filter(
    ([name]) => isSetting(name, settingNames) || !settingNames.includes(name.toUpperCase()),
  )
  return Object.fromEntries([...fileEntries, ...Object.entries(env).filter(([name]) => isVariableSet(env, name))])
}

/**
 * Describes the variables that are valid but probably not what the operator meant. The warnings never contain a value.
 * @throws SettingsError if the file is unreadable.
 */
export const listEnvWarnings = (env: Environment, file: string): readonly string[] => {
  const { variables, lines } = readEnvFile(file)
  const settingNames = listSettingNames()
  const warnings: string[] = []
  for (const name of new Set([...Object.keys(variables), ...Object.keys(env)])) {
    const suggestion = findSimilarSetting(name, settingNames, name in variables)
    if (suggestion !== undefined) {
      warnings.push(`${name} is not a known setting and is ignored. Did you mean ${suggestion}?`)
    }
  }
  for (const { name, rawValue, location } of lines.filter((line) => isSetting(line.name, settingNames))) {
    if (/^(?!\s*["'`])([^#]*[^#\s])?#/.test(rawValue)) {
      warnings.push(`${name} is cut short by the # on ${location}. If the # belongs to the value, put the value in quotes.`)
    }
    const lastLine = lines.findLast((line) => line.name === name)!
    if (lastLine.rawValue !== rawValue && rawValue.trim() !== '') {
      warnings.push(`${name} on ${location} is ignored, because ${lastLine.location} sets it again.`)
    }
  }
  // The first loop has covered the plain assignments.
  for (const line of lines.filter(({ name }) => name === '')) {
    const variable = checkIgnoredLine(line, variables, settingNames)?.variable
    if (variable !== undefined && isGivenElsewhere(variable, line, env, variables)) {
      warnings.push(`${variable} on ${line.location} is ignored, because the line is not a plain assignment in the file's encoding.`)
    }
  }
  return warnings
}

/**
 * Returns the file's variables without checking its lines. A missing file has none.
 * @throws SettingsError if the file is unreadable.
 */
export const readEnvFileVariables = (file: string): Environment => readEnvFile(file).variables

const readEnvFile = (file: string): { readonly variables: Environment; readonly lines: readonly EnvLine[] } => {
  const content = readText(file)
  const lines = content.split('\n').map((text, index) => {
    const [, name = '', rawValue = ''] = assignment.exec(text) ?? []
    return { text, name, rawValue, location: `line ${index + 1} of ${file}` }
  })
  return { variables: parseEnv(content), lines }
}

const readText = (file: string): string => {
  try {
    return decodeText(readSmallFile(file)).replaceAll(/\r\n?/g, '\n')
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT') {
      return ''
    }
    throw new SettingsError([{ variable: file, message: `cannot be read (${code ?? 'unknown reason'})` }])
  }
}

/** Finds a setting that would be ignored: UTF-16 without a byte order mark shows as zero bytes, and UTF-8 after one as unrelated characters. */
const checkEncoding = ({ text, location }: EnvLine, settingNames: readonly string[]): SettingProblem | undefined => {
  const bytes = Buffer.from(text, 'utf16le')
  const otherDecodings = [bytes.toString('latin1'), bytes.swap16().toString('latin1'), text.includes('\0') ? text.replaceAll('\0', '') : '']
  const hiddenNames = [...otherDecodings.join('\n').matchAll(/\b(\w+)[ \t]*=/g)].map(([, name]) => name!.toUpperCase())
  const variable = hiddenNames.find((name) => settingNames.includes(name))
  return variable === undefined
    ? undefined
    : {
        variable,
        message: `on ${location} has another encoding than the file, which is UTF-16 only if it starts with a byte order mark. Retype it, and save the file as UTF-8`,
      }
}

/** Matches the first word of a line, after any punctuation and any command that sets a variable in a shell, Dockerfile, or systemd unit. */
const intendedName = /^\W*(?:(?:set|setx|setenv|export|declare|readonly|env|environment)\b(?:\s+[-/]\w+)*\W+)?(\w+)/i

const checkAssignment = (line: EnvLine, variables: Environment, settingNames: readonly string[]): SettingProblem | undefined => {
  const { text, name, location } = line
  const isComment = /^\s*(#|;|\/\/|::)/.test(text)
  if (isComment || (name in variables && isSetting(name, settingNames))) {
    return undefined
  }
  const variable = (name || (intendedName.exec(text.normalize('NFKC'))?.[1] ?? '')).toUpperCase()
  const lacksEqualsSign = name === '' && /^[ \t]*(?:export\s+)?[A-Z]+(?:_[A-Z]+)+\b(?![ \t]*=)/.test(text)
  return lacksEqualsSign || settingNames.includes(variable)
    ? { variable, message: `on ${location} would be ignored. Write the line as ${variable}=VALUE, and close any quote above it` }
    : undefined
}

const checkIgnoredLine: typeof checkAssignment = (line, variables, settingNames) =>
  checkEncoding(line, settingNames) ?? checkAssignment(line, variables, settingNames)

/** An empty value in the file counts only against a plain assignment, so that `PORT=` can mark `port=5432` as another program's. */
const isGivenElsewhere = (variable: string, line: EnvLine, env: Environment, variables: Environment): boolean =>
  (line.name !== '' && variable in variables) ||
  [variable, `${variable}_FILE`].some((name) => isVariableSet(variables, name) || isVariableSet(env, name))

const checkValue = ({ name, location }: EnvLine, variables: Environment, settingNames: readonly string[]): SettingProblem | undefined => {
  const value = variables[name]
  if (isSetting(name, settingNames) && value?.includes('\uFFFD')) {
    return { variable: name, message: `on ${location} is not valid UTF-8. Save the file as UTF-8` }
  }
  // Appending to a file that does not end with a line break joins two assignments.
  const variable = settingNames.find((other) => other.includes('_') && !(other in variables) && value?.includes(`${other}=`))
  return variable === undefined
    ? undefined
    : { variable, message: `is part of the value of ${name} on ${location}. Put each setting on its own line, and close every quote` }
}

const toLetters = (name: string): string => name.toUpperCase().replaceAll(/[^A-Z\d]/g, '')

/** @param isInFile The process environment is full of other programs' variables, so a name from there must be a closer match. */
const findSimilarSetting = (name: string, settingNames: readonly string[], isInFile: boolean): string | undefined => {
  if (isSetting(name, settingNames) || isKubernetesVariable(name) || !/^[\w.-]+( \w+)?$/.test(name)) {
    return undefined
  }
  const letters = toLetters(name)
  const isSimilar = (settingName: string): boolean => {
    const settingLetters = toLetters(settingName)
    const editCount = distance(letters, settingLetters)
    const isTypo = editCount <= 2 && letters[0] === settingLetters[0]
    if (!settingName.includes('_')) {
      return isInFile && isTypo
    }
    return isTypo || (isInFile && (editCount <= 1 || letters.startsWith(settingLetters) || letters === `ROOMLEDGER${settingLetters}`))
  }
  return settingNames.filter(isSimilar).toSorted((a, b) => distance(name, a) - distance(name, b))[0]
}
