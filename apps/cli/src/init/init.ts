import { hash, randomBytes } from 'node:crypto'
import { chmodSync, closeSync, fsyncSync, lstatSync, mkdirSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { createKeyFile } from '#audit'
import { syncDirectory, syncFile } from '#files'
import {
  checkDirectoryWritable,
  getLocalUrl,
  loadSettings,
  readSettings,
  scopes,
  type Environment,
  type Settings,
} from '#platform/settings'
import { withPreservedFileOwnership } from '../common/file-ownership.js'
import { print, printError, UserError } from '../common/run-command.js'
import { giveSecretsToContainer, readCertificateFiles, secretsDirectory, useCertificateCopies } from './container-secrets.js'
import { envFileHeading, volumeMarker } from './host-commands.js'
import { readAnswers, type AnswerOptions } from './read-answers.js'

interface InitOptions extends AnswerOptions {
  readonly sandbox?: boolean
  readonly compose?: boolean
}

const envFile = '.env'
const keysFile = 'keys.json'
const signingKeyFile = 'audit-key.pem'

const createSecret = (): string => randomBytes(32).toString('hex')

/** Runs `room-ledger init`. Only the API key goes to standard output, as with `keys add`. */
export const initialize = async (options: InitOptions): Promise<void> => {
  const files = [envFile, keysFile, ...(options.compose ? [] : [signingKeyFile])]
  assertAbsent(files)
  assertWritable('The current directory', resolve('.'))
  const answers = await readAnswers(options, options.sandbox ? buildRehearsalDefaults() : {})
  const variables = buildVariables(answers, options)
  const settings = loadSettings(variables)
  assertWritable('--data-dir', settings.dataDir)
  // An existing ledger would reject the new signing key and origin.
  assertAbsent(settings.eventStore.kind === 'sqlite' ? [settings.eventStore.path] : [])
  const certificates = settings.eventStore.kind === 'eventstoredb' ? readCertificateFiles(settings.eventStore.connectionString) : undefined
  const containerFiles = options.compose ? certificates : undefined
  if (containerFiles) {
    assertAbsent([secretsDirectory])
    files.push(secretsDirectory)
  }

  const apiKey = createSecret()
  await withPreservedFileOwnership(async () => writeFiles(variables, apiKey, options, containerFiles), files)
  if (containerFiles) {
    giveSecretsToContainer()
  }
  printError(`Created ${files.join(', ')} in ${resolve('.')}.`)
  printError(describeStore(settings, options))
  printError('Save the API key "operator", which has every scope. It cannot be shown again.\n')
  print(`${apiKey}\n`)
  printError(`\n${describeNextSteps(settings, options)}`)
}

const assertAbsent = (files: readonly string[]): void => {
  const existingFile = files.find((file) => lstatSync(file, { throwIfNoEntry: false }))
  if (existingFile !== undefined) {
    throw new UserError(
      `${resolve(existingFile)} already exists, so nothing was written. Use a new directory, or check this installation with: room-ledger doctor`,
    )
  }
}

const assertWritable = (subject: string, directory: string): void => {
  const problem = checkDirectoryWritable(directory)
  if (problem !== undefined) {
    throw new UserError(`${subject}: ${problem}`)
  }
}

/** `room-ledger sandbox` reads the same file, and simulates this application. */
const buildRehearsalDefaults = (): Environment => ({
  SANDBOX: 'allow',
  PUBLIC_URL: getLocalUrl('127.0.0.1', readSettings(process.env).settings.port),
  LIVE_BASE_URL: `http://127.0.0.1:${process.env['SANDBOX_PORT'] || 3001}`,
  LIVE_SDK_APP_ID: '1400000000',
  LIVE_ADMIN_ACCOUNT: 'room-ledger',
  LIVE_SECRET_KEY: createSecret(),
  AUDIT_CHECKPOINT_SINK: 'checkpoints',
})

/** Completes the answers with new secrets and with the recommendations of the production checklist. */
const buildVariables = (answers: Environment, { compose }: InitOptions): Environment => {
  const variables = {
    ...answers,
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => /^(AUDIT_S3_\w+|PORT|SANDBOX_PORT)$/.test(name))),
    LEDGER_ORIGIN: process.env['LEDGER_ORIGIN'] || `${new URL(answers['PUBLIC_URL']!).host}/${answers['LIVE_SDK_APP_ID']}`,
    LIVE_CALLBACK_TOKEN: createSecret(),
    LIVE_CALLBACK_PATH_SECRET: createSecret(),
    LIVE_CALLBACK_PROBE: 'true',
    LIVE_RECORD_ON_AIR: 'true',
    API_KEYS_FILE: keysFile,
    REQUIRE_REASON: 'true',
    METRICS_SCOPE: 'metrics:read',
    TRUSTED_PROXIES: '127.0.0.1',
  }
  if (!compose) {
    return { ...variables, AUDIT_SIGNING_KEY_FILE: signingKeyFile }
  }
  // On SQLite, the container creates the signing key on its volume.
  const storeVariables =
    answers['EVENT_STORE_URL'] === undefined
      ? { [volumeMarker]: 'true' }
      : {
          CONTAINER_SECRETS_DIR: resolve(secretsDirectory),
          AUDIT_SIGNING_KEY_FILE: resolve(secretsDirectory, signingKeyFile),
        }
  return { ...variables, ...buildContainerSinkVariables(answers), ...storeVariables }
}

const buildContainerSinkVariables = (answers: Environment): Environment => {
  const { checkpointSink } = readSettings(answers).settings.audit
  if (checkpointSink === undefined) {
    return {}
  }
  if (checkpointSink.includes('://')) {
    return { CONTAINER_SINK_VOLUME: 'checkpoints' }
  }
  return { AUDIT_CHECKPOINT_SINK: resolve(checkpointSink), CHECKPOINT_DIR: resolve(checkpointSink) }
}

/** Node, Docker Compose, and a shell all read a value in single quotes literally. */
const formatEnvFile = (variables: Environment): string => {
  const lines = Object.entries(variables).map(([name, value = '']) => `${name}=${/^[\w./:@+-]*$/.test(value) ? value : `'${value}'`}\n`)
  return `${envFileHeading}\n${lines.join('')}`
}

/**
 * Writes all files or none.
 * @param containerFiles The certificates for the secrets directory, if the installation needs that directory.
 */
const writeFiles = (
  variables: Environment,
  apiKey: string,
  { compose }: InitOptions,
  containerFiles?: ReadonlyMap<string, Buffer>,
): void => {
  using rollback = new DisposableStack()
  const createFile = (file: string, content: string | Buffer): void => {
    const descriptor = openSync(file, 'wx', 0o600)
    rollback.defer(() => rmSync(file))
    try {
      writeFileSync(descriptor, content)
      fsyncSync(descriptor)
    } finally {
      closeSync(descriptor)
    }
    syncDirectory(dirname(file))
  }
  const storeUrl = containerFiles && { EVENT_STORE_URL: useCertificateCopies(variables['EVENT_STORE_URL']!) }
  createFile(envFile, formatEnvFile({ ...variables, ...storeUrl }))
  createFile(keysFile, `${JSON.stringify([{ id: 'operator', sha256: hash('sha256', apiKey), scopes, mayActFor: false }], null, 2)}\n`)
  if (compose) {
    // The container runs as another user. The file contains only hashes.
    chmodSync(keysFile, 0o644)
    syncFile(keysFile)
  }
  if (containerFiles) {
    mkdirSync(secretsDirectory, 0o700)
    rollback.defer(() => rmSync(secretsDirectory, { recursive: true }))
    syncDirectory(dirname(secretsDirectory))
    containerFiles.forEach((content, file) => createFile(file, content))
  }
  if (variables['AUDIT_SIGNING_KEY_FILE'] !== undefined) {
    createKeyFile(variables['AUDIT_SIGNING_KEY_FILE'])
  }
  rollback.move()
}

/** Omits the URL of an EventStoreDB, which contains a password. */
const describeStore = ({ eventStore }: Settings, { compose }: InitOptions): string => {
  if (eventStore.kind === 'eventstoredb') {
    return 'The store is EventStoreDB.'
  }
  const location = compose ? 'the Docker volume "data"' : resolve(eventStore.path)
  return `The store is SQLite, in ${location}.`
}

const describeNextSteps = ({ publicUrl }: Settings, { sandbox, compose }: InitOptions): string => {
  const connect = `  npx room-ledger connect --url ${publicUrl}`
  if (sandbox) {
    return `Next, run each of these commands in its own terminal:\n  npx room-ledger sandbox\n  npx room-ledger serve\n${connect}`
  }
  const start = compose
    ? ':\n  docker compose -f docker-compose.production.yml up --wait'
    : ' with systemd (see docs/how-to/go-to-production.md), or in the foreground:\n  npx room-ledger serve'
  const check = compose
    ? '\nCheck it from inside its container:\n  docker compose -f docker-compose.production.yml exec service room-ledger doctor'
    : ''
  return `Next, start the service${start}${check}\nWhen your TLS proxy forwards to it, connect the vendor:\n${connect}`
}
