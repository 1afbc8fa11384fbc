import { vendorUrlsByRegion } from '#live-engine'
import { createSettingsReader, parseEventStoreUrl, readSettings, type Environment } from '#platform/settings'
import { printError, UserError } from '../common/run-command.js'
import { Prompt } from './prompt.js'

export interface AnswerOptions {
  readonly url?: string
  readonly vendor?: string
  readonly appId?: string
  readonly adminAccount?: string
  readonly secretKeyFile?: string
  readonly sink?: string
  readonly dataDir?: string
  readonly eventStore?: string
}

const vendorChoices = `${[...vendorUrlsByRegion.keys()].join(', ')}, or an API URL`

interface Field {
  readonly variable: string
  readonly flag: string
  readonly value: string | undefined
  /** A field without a question is optional. */
  readonly question?: string
  readonly isSecret?: boolean
}

/** A SQLite URL in the environment is ignored, because the container image sets one, and `--data-dir` selects the file. */
const listStoreFields = ({ eventStore }: AnswerOptions): readonly Field[] => {
  const url = eventStore ?? process.env['EVENT_STORE_URL']
  if (eventStore === undefined && (!url || url.startsWith('sqlite:'))) {
    return []
  }
  return [
    { variable: 'EVENT_STORE_URL', flag: '--event-store', value: url },
    { variable: 'EVENT_STORE_PREFIX', flag: 'The stream prefix', value: undefined },
  ]
}

const listFields = (options: AnswerOptions): readonly Field[] => [
  { variable: 'PUBLIC_URL', flag: '--url', value: options.url, question: 'Public URL, such as https://ledger.example.org' },
  { variable: 'LIVE_BASE_URL', flag: '--vendor', value: options.vendor, question: `Vendor region (${vendorChoices})` },
  { variable: 'LIVE_SDK_APP_ID', flag: '--app-id', value: options.appId, question: 'SDKAppID' },
  { variable: 'LIVE_ADMIN_ACCOUNT', flag: '--admin-account', value: options.adminAccount, question: 'App admin account' },
  {
    variable: 'LIVE_SECRET_KEY',
    flag: '--secret-key-file',
    value: readSecretKey(options.secretKeyFile),
    question: 'Secret key (hidden)',
    isSecret: true,
  },
  { variable: 'AUDIT_CHECKPOINT_SINK', flag: '--sink', value: options.sink },
  { variable: 'DATA_DIR', flag: '--data-dir', value: options.dataDir },
  ...listStoreFields(options),
]

/** The key is never an argument, because other users and the shell's history would see it. */
const readSecretKey = (file: string | undefined): string | undefined => {
  const { secret, problems } = createSettingsReader(file === undefined ? process.env : { LIVE_SECRET_KEY_FILE: file })
  const secretKey = secret('LIVE_SECRET_KEY')
  const [problem] = problems
  if (problem) {
    throw new UserError(`${file === undefined ? problem.variable : '--secret-key-file'} ${problem.message}`)
  }
  return secretKey
}

const expandRegion = (variable: string, value: string): string =>
  (variable === 'LIVE_BASE_URL' ? vendorUrlsByRegion.get(value.toLowerCase()) : undefined) ?? value

const findProblem = (variable: string, answers: Environment): string | undefined => {
  const value = answers[variable] ?? ''
  if (value === '') {
    return 'is required'
  }
  if (/['"\p{Cc}]/u.test(value)) {
    return 'must be one line without quotes'
  }
  if (variable === 'LIVE_BASE_URL' && !value.includes('://')) {
    return `must be ${vendorChoices}`
  }
  if (variable === 'EVENT_STORE_URL' && parseEventStoreUrl(value)?.kind !== 'eventstoredb') {
    return 'must be an EventStoreDB URL such as esdb://user:password@host:2113?tls=true. Omit it to use SQLite'
  }
  return readSettings(answers).problems.find((problem) => problem.variable === variable)?.message
}

/**
 * Returns the settings that only the operator knows. Each comes from its flag, the environment, `defaults`, or the terminal, in that order.
 * @throws UserError that names every missing or invalid flag
 */
export const readAnswers = async (options: AnswerOptions, defaults: Environment): Promise<Environment> => {
  const answers = { ...defaults }
  const problems: string[] = []
  const openFields: Field[] = []
  for (const field of listFields(options)) {
    const { variable, flag, question } = field
    const value = field.value ?? (process.env[variable] || defaults[variable])
    if (value === undefined && question === undefined) {
      continue
    }
    if (value === undefined && process.stdin.isTTY) {
      openFields.push(field)
      continue
    }
    answers[variable] = expandRegion(variable, value?.trim() ?? '')
    const problem = findProblem(variable, answers)
    if (problem !== undefined) {
      problems.push(`  ${flag} (${variable}) ${problem}`)
    }
  }
  if (problems.length > 0) {
    throw new UserError(`Nothing was written. Correct these options, or omit them on a terminal:\n${problems.join('\n')}`)
  }
  return openFields.length === 0 ? answers : askUntilValid(openFields, answers)
}

const askUntilValid = async (fields: readonly Field[], knownAnswers: Environment): Promise<Environment> => {
  using prompt = new Prompt(process.stderr)
  const answers = { ...knownAnswers }
  for (const { variable, question, isSecret = false } of fields) {
    for (;;) {
      answers[variable] = expandRegion(variable, await prompt.ask(question!, { isSecret }))
      const problem = findProblem(variable, answers)
      if (problem === undefined) {
        break
      }
      printError(`The value ${problem}.`)
    }
  }
  return answers
}
