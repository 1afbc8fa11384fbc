// With production Compose on SQLite, the ledger is in a volume. On the host, the same `.env` would select a second, empty ledger.
import { existsSync, readFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import type { Command } from 'commander'
import { escapeControlCharacters, isVariableSet, readSettings, SettingsError, type Environment } from '#platform/settings'
import { printError } from '../common/run-command.js'
import { readEnv } from '../common/settings.js'

/** The variable that `init --compose` sets if it puts the ledger in a volume. */
export const volumeMarker = 'CONTAINER_HAS_LEDGER'

/** The start of every `.env` that `init` has written. */
export const envFileHeading = '# See docs/reference/settings.md. LEDGER_ORIGIN and LIVE_SDK_APP_ID cannot change after the first startup.'

const compose = 'docker compose -f docker-compose.production.yml'

/** Stops a command that would open the store on the host, and prints the command for the container. */
export const guardHostCommand = (command: Command, args: readonly string[]): void => {
  // The image sets both variables. A user who sets one on the host has chosen a ledger.
  if (!usesConfiguredLedger(command) || isVariableSet(process.env, 'DATA_DIR') || isVariableSet(process.env, 'EVENT_STORE_URL')) {
    return
  }
  const env = tryReadEnv()
  if (!env || readSettings(env).settings.eventStore.kind !== 'sqlite') {
    return
  }
  const instructions = listContainerCommands(command, args).join('\n  ')
  if (env[volumeMarker] === 'true') {
    command.error(
      escapeControlCharacters(
        `Nothing was done, because the ledger is in a Docker volume (${volumeMarker} in .env). Run this instead:\n  ${instructions}`,
      ),
    )
  }
  if (!isVariableSet(env, volumeMarker) && isEarlierComposeInstallation(env)) {
    printError(
      `Warning: .env seems to be for Docker Compose, whose ledger is in a volume that this command cannot see. If so, add ${volumeMarker}=true to .env, and run this instead:\n  ${instructions}`,
    )
  }
}

const usesConfiguredLedger = (command: Command): boolean => {
  const { service, dryRun, key, to } = command.opts()
  switch (command.name()) {
    case 'adopt':
    case 'import':
      return service === undefined
    case 'restore':
      // SQLite rejects `--to`, whose URL must not be printed.
      return !dryRun && to === undefined
    case 'rotate-key':
      return key === undefined
    default:
      return ['serve', 'doctor', 'erase', 'backup', 'status', 'rebuild'].includes(command.name())
  }
}

/** The command itself reports a file that cannot be read. */
const tryReadEnv = (): Environment | undefined => {
  try {
    return readEnv()
  } catch (error) {
    if (error instanceof SettingsError) {
      return undefined
    }
    throw error
  }
}

/** Without `--compose`, `init` has always written the path of the signing key. */
const isEarlierComposeInstallation = (env: Environment): boolean => {
  const isSet = (variable: string): boolean => isVariableSet(env, variable)
  if (['AUDIT_SIGNING_KEY_FILE', 'DATA_DIR', 'EVENT_STORE_URL'].some(isSet)) {
    return false
  }
  const isFromInit = existsSync('.env') && readFileSync('.env', 'utf8').includes(envFileHeading)
  return isFromInit || ['CHECKPOINT_DIR', 'CONTAINER_SINK', 'CONTAINER_SINK_VOLUME'].some(isSet)
}

const quote = (word: string): string => (/^[\w./:=@+-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`)

const listContainerCommands = (command: Command, args: readonly string[]): readonly string[] => {
  const name = command.name()
  if (name === 'serve') {
    const inboxOnly = `${compose} run --rm --detach --service-ports --name room-ledger-inbox service serve --inbox-only`
    return command.opts()['inboxOnly'] ? [`${compose} stop service`, inboxOnly] : [`${compose} up --wait`]
  }
  if (name === 'doctor' || name === 'rotate-key') {
    return [`${compose} exec service room-ledger ${args.map(quote).join(' ')}`]
  }
  // Each path keeps its name in the container. Most commands also write next to it, so they need its parent.
  const { file, moveTo, erased } = command.opts<{ file?: string; moveTo?: string; erased?: string }>()
  const paths = [['adopt', 'import', 'backup', 'restore'].includes(name) ? command.args[0] : file, moveTo, erased].filter(
    (path) => path !== undefined,
  )
  const directories = new Set(paths.map((path) => (name === 'backup' ? resolve(path) : dirname(resolve(path)))))
  const mounts = [...directories].flatMap((directory) => ['-v', `${directory}:${directory}`])
  const words = args.flatMap((word) => /^(--file|--move-to|--erased)=(.*)$/s.exec(word)?.slice(1) ?? word)
  const containerArgs = words.map((word, index) => (index > 0 && paths.includes(word) ? resolve(word) : word))
  const run = `${compose} run --rm ${[...mounts, 'service', ...containerArgs].map(quote).join(' ')}`
  return name === 'backup' ? [run] : [`${compose} stop service`, run, `${compose} up --wait`]
}
