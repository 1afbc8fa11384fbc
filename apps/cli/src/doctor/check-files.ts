import { existsSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { openApiKeys, findExposedFiles, checkDataDirectory, type Settings } from '#platform/settings'
import { readKeyFile } from '#audit'
import { fixFinding, noteFinding, okFinding, skipFinding, type DoctorFinding } from './finding.js'

export const checkDataDir = ({ dataDir }: Pick<Settings, 'dataDir'>): DoctorFinding => {
  const flaw = checkDataDirectory(dataDir)
  if (flaw !== undefined) {
    return fixFinding('data folder', `DATA_DIR: ${flaw}`)
  }
  return okFinding('data folder', existsSync(dataDir) ? `${dataDir} can be written` : `${dataDir} is made at the first start`)
}

/** Files and folders of the service that others can use: its next start closes them. The key has a line of its own. */
export const checkFilePermissions = (settings: Pick<Settings, 'dataDir' | 'eventStore' | 'audit'>): readonly DoctorFinding[] =>
  findExposedFiles(settings)
    .filter(({ path }) => path !== resolve(settings.audit.signingKeyFile))
    .map(({ path, mode, wanted }) =>
      noteFinding('files', `others can use ${path} (mode ${mode.toString(8)}): chmod ${wanted.toString(8)} ${path}`),
    )

/** @param made the file is one that the start makes */
export const checkApiKeys = ({ apiKeysFile, sandbox }: Pick<Settings, 'apiKeysFile' | 'sandbox'>, made: boolean): DoctorFinding => {
  if (apiKeysFile === undefined) {
    return skipFinding('API keys', 'API_KEYS_FILE is not set: only tokens of OIDC_ISSUER open the service')
  }
  if (made && !existsSync(apiKeysFile)) {
    return okFinding('API keys', 'a trial key is created at the start')
  }
  try {
    openApiKeys(apiKeysFile, { isSandbox: sandbox })
    return okFinding('API keys', `${apiKeysFile} can be used`)
  } catch (error) {
    return fixFinding('API keys', `API_KEYS_FILE: ${(error as Error).message}. See docs/reference/settings.md`)
  }
}

const makeKey = (file: string): string => `openssl genpkey -algorithm ed25519 -out ${file} && chmod 600 ${file}`

/** The key that signs checkpoints: a reader of it can sign as the ledger. */
export const checkAuditKey = ({ audit, eventStore, sandbox }: Pick<Settings, 'audit' | 'eventStore' | 'sandbox'>): DoctorFinding => {
  const file = audit.signingKeyFile
  const broken = (says: string): DoctorFinding => fixFinding('audit key', `AUDIT_SIGNING_KEY_FILE: ${says}`)
  const mode = process.platform === 'win32' ? 0 : (statSync(file, { throwIfNoEntry: false })?.mode ?? 0) & 0o777
  if (mode & 0o077) {
    return broken(`others can use ${file} (mode ${mode.toString(8)}): chmod 600 ${file}`)
  }
  const read = readKeyFile(file)
  if (read.ok) {
    return okFinding('audit key', `${file} is an Ed25519 key that its owner alone can read`)
  }
  if (read.problem === 'unreadable') {
    return broken(`${file} ${read.why}: bring the ledger's key, or make one: ${makeKey('ANOTHER_FILE')}`)
  }
  return eventStore.kind === 'sqlite' || sandbox
    ? okFinding('audit key', `there is no ${file} yet; it is made at the first start`)
    : broken(`there is no ${file}, and all instances need the same: ${makeKey(file)}`)
}
