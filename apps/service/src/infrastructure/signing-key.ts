import { createPublicKey, type KeyObject } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import type { Logger } from 'pino'
import { adoptKey, createKeyFile, readAdoptedKeys, readKeyFile, getRotationFilePath, createNoteVerifier, type NoteVerifier } from '#audit'
import type { EventStore } from '#store'
import { SettingsError, type Settings } from '#platform/settings'

export interface SigningKey {
  readonly privateKey: KeyObject
  readonly verifier: NoteVerifier
}

type Parts = Pick<Settings, 'audit' | 'eventStore' | 'ledgerOrigin' | 'sandbox'>

/**
 * Reads the key that signs checkpoints, makes one where a ledger begins, and checks that it is the ledger's own.
 * @throws SettingsError naming the setting, and never the content of the file
 * @throws StoreUnavailable
 */
export const openSigningKey = async (settings: Parts, store: EventStore, logger: Logger): Promise<SigningKey> => {
  const file = settings.audit.signingKeyFile
  const read = readKeyFile(file)
  if (!read.ok && read.problem !== 'missing') {
    throw refuse(`${file} ${read.why}`)
  }
  const privateKey = read.ok ? read.privateKey : await makeKey(settings, store, logger)
  const verifier = createNoteVerifier(settings.ledgerOrigin, createPublicKey(privateKey))
  if (process.platform !== 'win32' && (statSync(file).mode & 0o077) !== 0) {
    logger.warn({ file }, `${keySetting}: other users can access the signing key ${file}. Run: chmod 600 ${file}`)
  }
  const adopted = await adoptKey({ store, verifier, statements: readStatements(file), now: () => new Date().toISOString() })
  if (adopted.ok) {
    return { privateKey, verifier }
  }
  const { current, problem } = adopted
  if (current.name !== verifier.name) {
    throw refuse(`is ${verifier.name}, but the checkpoints of this ledger bear the name ${current.name}: set that`, 'LEDGER_ORIGIN')
  }
  const says = `${file} holds another key (${verifier.keyId}) than the one that signs this ledger's checkpoints (${current.keyId})`
  throw refuse(
    problem === 'other-key'
      ? `${says}: name that one, or let it vouch for the new one (room-ledger rotate-key, docs/how-to/rotate-the-audit-key.md)`
      : `${says}, and ${getRotationFilePath(file)} is no statement of that one for this one (docs/how-to/rotate-the-audit-key.md)`,
  )
}

const keySetting = 'AUDIT_SIGNING_KEY_FILE'
const refuse = (message: string, variable = keySetting): SettingsError => new SettingsError([{ variable, message }])

/** Only where a ledger begins: a key that was lost is not to be replaced by another without a word. */
const makeKey = async ({ audit, eventStore, sandbox }: Parts, store: EventStore, logger: Logger): Promise<KeyObject> => {
  const file = audit.signingKeyFile
  const current = (await readAdoptedKeys(store)).at(-1)?.verifier
  if (current) {
    throw refuse(`${file} is not there, and the checkpoints of this ledger are signed with the key ${current.keyId}: bring it back`)
  }
  // For trying out one instance is enough, and its own key with it.
  if (eventStore.kind === 'eventstoredb' && !sandbox) {
    throw refuse(
      `${file} is not there, and all instances need the same: openssl genpkey -algorithm ed25519 -out ${file} && chmod 600 ${file}`,
    )
  }
  try {
    const key = createKeyFile(file)
    logger.info({ file }, `Created the checkpoint signing key ${file}. Keep a copy of it in a safe place`)
    return key
  } catch (error) {
    throw refuse(`${file} cannot be made (${(error as NodeJS.ErrnoException).code ?? (error as Error).message})`)
  }
}

const readStatements = (file: string): string | undefined => {
  try {
    return readFileSync(getRotationFilePath(file), 'utf8')
  } catch (error) {
    const { code = 'unknown reason' } = error as NodeJS.ErrnoException
    if (code === 'ENOENT') {
      return undefined
    }
    throw refuse(`${getRotationFilePath(file)}, which lies beside it, cannot be read (${code})`)
  }
}
