import { createSettingsReader, getStartupExitCode, SettingsError } from '#platform/settings'
import { reportFailure } from './common/run-command.js'
import { exitWhenNpmExits } from './serve/exit-with-npm.js'
import { readEnv } from './common/settings.js'

/** The sandbox is a separate app, so it is loaded by URL. It reads the process environment and handles signals itself. */
const sandboxEntry = new URL('../../sandbox/src/main.js', import.meta.url).href

/** Runs `room-ledger sandbox`. */
export const runSandbox = async (): Promise<void> => {
  try {
    Object.assign(process.env, readSandboxVariables())
  } catch (error) {
    reportFailure(error, getStartupExitCode(error))
    return
  }
  exitWhenNpmExits()
  await import(sandboxEntry)
}

/** By default, the sandbox simulates the application in the service's settings, so that both programs can use one `.env`. */
const readSandboxVariables = (): Readonly<Record<string, string>> => {
  const { env, string, path, secret, problems } = createSettingsReader(readEnv())
  const names = Object.keys(env).filter((name) => name.startsWith('SANDBOX_'))
  const variables = {
    ...Object.fromEntries(names.map((name) => [name, string(name) ?? ''])),
    SANDBOX_STATE_FILE: path('SANDBOX_STATE_FILE') ?? '',
    SANDBOX_SDK_APP_ID: string('SANDBOX_SDK_APP_ID') ?? string('LIVE_SDK_APP_ID') ?? '',
    SANDBOX_ADMIN_ACCOUNTS: string('SANDBOX_ADMIN_ACCOUNTS') ?? string('LIVE_ADMIN_ACCOUNT') ?? '',
    SANDBOX_SECRET_KEY: string('SANDBOX_SECRET_KEY') ?? secret('LIVE_SECRET_KEY') ?? '',
  }
  if (problems.length > 0) {
    throw new SettingsError(problems)
  }
  return variables
}
