import { createPublicKey, type KeyObject } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import type { Logger } from 'pino'
import {
  registerSigningKey,
  createKeyFile,
  readRegisteredSigningKeys,
  readKeyFile,
  getRotationFilePath,
  createNoteVerifier,
  type NoteVerifier,
} from '#audit'
import { decodeText } from '#formats'
import type { EventStore } from '#store'
import { isAccessibleToOthers, SettingsError, type Settings } from '#platform/settings'

export interface SigningKey {
  readonly privateKey: KeyObject
  readonly verifier: NoteVerifier
}

type SigningKeySettings = Pick<Settings, 'audit' | 'eventStore' | 'ledgerOrigin' | 'sandbox'>

/**
 * Reads the checkpoint signing key, or generates one for a new ledger, and verifies that the key belongs to this ledger.
 * @throws SettingsError that names the setting. It never includes the content of the file.
 * @throws StoreUnavailableError
 */
export const openSigningKey = async (settings: SigningKeySettings, store: EventStore, logger: Logger): Promise<SigningKey> => {
  const file = settings.audit.signingKeyFile
  const keyFile = readKeyFile(file)
  if (!keyFile.ok && keyFile.problem !== 'missing') {
    throw settingsError(`${file} ${keyFile.why}`)
  }
  const privateKey = keyFile.ok ? keyFile.privateKey : await generateKey(settings, store, logger)
  const verifier = createNoteVerifier(settings.ledgerOrigin, createPublicKey(privateKey))
  if (isAccessibleToOthers(statSync(file))) {
    logger.warn({ file }, `${keySetting}: other users can access the signing key ${file}. Run: chmod 600 ${file}`)
  }
  const adopted = await registerSigningKey({ store, verifier, statements: readStatements(file), now: () => new Date().toISOString() })
  if (adopted.ok) {
    return { privateKey, verifier }
  }
  const { current, problem } = adopted
  if (current.name !== verifier.name) {
    throw settingsError(
      `is ${verifier.name}, but this ledger's checkpoints use the name ${current.name}. Set it to that name`,
      'LEDGER_ORIGIN',
    )
  }
  const mismatch = `${file} contains key ${verifier.keyId}, but this ledger's checkpoints are signed with key ${current.keyId}`
  throw settingsError(
    problem === 'other-key'
      ? `${mismatch}. Use that key, or rotate it with room-ledger rotate-key (see docs/how-to/rotate-secrets.md#rotate-the-signing-key)`
      : `${mismatch}, and ${getRotationFilePath(file)} is not a valid rotation statement between these keys (see docs/how-to/rotate-secrets.md#rotate-the-signing-key)`,
  )
}

const keySetting = 'AUDIT_SIGNING_KEY_FILE'
const settingsError = (message: string, variable = keySetting): SettingsError => new SettingsError([{ variable, message }])

/** Generates a key only for a new ledger. A lost key must never be replaced silently. */
const generateKey = async ({ audit, eventStore, sandbox }: SigningKeySettings, store: EventStore, logger: Logger): Promise<KeyObject> => {
  const file = audit.signingKeyFile
  const current = (await readRegisteredSigningKeys(store)).at(-1)?.verifier
  if (current) {
    throw settingsError(
      `${file} does not exist, but this ledger's checkpoints are signed with key ${current.keyId}. Restore the file from a backup`,
    )
  }
  // A sandbox runs as a single instance, so it may generate its own key.
  if (eventStore.kind === 'eventstoredb' && !sandbox) {
    throw settingsError(
      `${file} does not exist. All instances need the same key, so create it with: openssl genpkey -algorithm ed25519 -out ${file} && chmod 600 ${file}`,
    )
  }
  try {
    const key = createKeyFile(file)
    logger.info({ file }, `Created the checkpoint signing key ${file}. Keep a copy of it in a safe place`)
    return key
  } catch (error) {
    throw settingsError(`${file} cannot be created (${(error as NodeJS.ErrnoException).code ?? (error as Error).message})`)
  }
}

const readStatements = (file: string): string | undefined => {
  try {
    return decodeText(readFileSync(getRotationFilePath(file)))
  } catch (error) {
    const { code = 'unknown reason' } = error as NodeJS.ErrnoException
    if (code === 'ENOENT') {
      return undefined
    }
    throw settingsError(`${getRotationFilePath(file)}, the key's rotation file, cannot be read (${code})`)
  }
}
