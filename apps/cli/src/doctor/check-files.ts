import { existsSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { openApiKeys, findExposedFiles, isAccessibleToOthers, checkDataDirectory, type Settings } from '#platform/settings'
import { readKeyFile } from '#audit'
import { createErrorFinding, createNoteFinding, createOkFinding, createSkippedFinding, type DoctorFinding } from './finding.js'

export const checkDataDir = ({ dataDir }: Pick<Settings, 'dataDir'>): DoctorFinding => {
  const problem = checkDataDirectory(dataDir)
  if (problem !== undefined) {
    return createErrorFinding('data dir', `DATA_DIR: ${problem}`)
  }
  return createOkFinding('data dir', existsSync(dataDir) ? `${dataDir} is writable` : `${dataDir} will be created on the first start`)
}

/**
 * Reports the service's files and directories that other users can access. The service tightens their permissions on its next start. The
 * signing key is checked separately.
 */
export const checkFilePermissions = (settings: Pick<Settings, 'dataDir' | 'eventStore' | 'audit'>): readonly DoctorFinding[] =>
  findExposedFiles(settings)
    .filter(({ path }) => path !== resolve(settings.audit.signingKeyFile))
    .map(({ path, mode, wanted }) =>
      createNoteFinding('files', `${path} is accessible to other users (mode ${mode.toString(8)}): chmod ${wanted.toString(8)} ${path}`),
    )

/** @param isCreatedOnStart true if the service generates the file when it starts */
export const checkApiKeys = (
  { apiKeysFile, sandbox }: Pick<Settings, 'apiKeysFile' | 'sandbox'>,
  isCreatedOnStart: boolean,
): DoctorFinding => {
  if (apiKeysFile === undefined) {
    return createSkippedFinding('API keys', 'API_KEYS_FILE is not set, so the service accepts only tokens from OIDC_ISSUER')
  }
  if (isCreatedOnStart) {
    return createOkFinding('API keys', 'a trial key will be created on startup')
  }
  try {
    openApiKeys(apiKeysFile, { isSandbox: sandbox })
    return createOkFinding('API keys', `${apiKeysFile} is valid`)
  } catch (error) {
    return createErrorFinding('API keys', `API_KEYS_FILE: ${(error as Error).message}. See docs/reference/settings.md`)
  }
}

const keygenCommand = (file: string): string => `openssl genpkey -algorithm ed25519 -out ${file} && chmod 600 ${file}`

/** Checks the key file used to sign audit checkpoints. It must be private, because anyone who can read it can forge signatures. */
export const checkAuditKey = ({ audit, eventStore, sandbox }: Pick<Settings, 'audit' | 'eventStore' | 'sandbox'>): DoctorFinding => {
  const file = audit.signingKeyFile
  const failure = (message: string): DoctorFinding => createErrorFinding('audit key', `AUDIT_SIGNING_KEY_FILE: ${message}`)
  const stats = statSync(file, { throwIfNoEntry: false })
  if (stats && isAccessibleToOthers(stats)) {
    return failure(`${file} is accessible to other users (mode ${(stats.mode & 0o777).toString(8)}): chmod 600 ${file}`)
  }
  const keyFile = readKeyFile(file)
  if (keyFile.ok) {
    return createOkFinding('audit key', `${file} is an Ed25519 key that only its owner can read`)
  }
  if (keyFile.problem === 'unreadable') {
    return failure(`${file} ${keyFile.why}: restore the ledger's key, or create a new one: ${keygenCommand('ANOTHER_FILE')}`)
  }
  return eventStore.kind === 'sqlite' || sandbox
    ? createOkFinding('audit key', `${file} will be created on the first start`)
    : failure(`${file} does not exist. Generate a signing key and copy it to every instance: ${keygenCommand(file)}`)
}
