import { createPublicKey } from 'node:crypto'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'
import { canRegisterSigningKey, createNoteVerifier, getRotationFilePath, readKeyFile, type NoteVerifier } from '#audit'
import { createDirectoryDurably, syncDirectory, writeFileDurably } from '#files'
import { decodeText } from '#formats'

/**
 * Checks that the service would accept a key file. The file must contain the ledger's signing key, or a newer key that a rotation
 * statement authorizes.
 * @param ledgerKey the ledger's signing key, or undefined if the ledger has never been signed
 * @returns the problem, to print after the file name, or undefined if there is none
 */
export const checkSigningKey = (file: string, ledgerKey: NoteVerifier | undefined): string | undefined => {
  const keyFile = readKeyFile(file)
  if (!keyFile.ok) {
    return keyFile.why
  }
  if (!ledgerKey) {
    return undefined
  }
  const verifier = createNoteVerifier(ledgerKey.name, createPublicKey(keyFile.privateKey))
  const rotationFile = getRotationFilePath(file)
  const statements = existsSync(rotationFile) ? decodeText(readFileSync(rotationFile)) : ''
  return canRegisterSigningKey(ledgerKey, verifier, statements)
    ? undefined
    : `contains key ${verifier.keyId}, but the ledger is signed with key ${ledgerKey.keyId}`
}

/** Copies a key file and its rotation file, if they exist. The copies are readable only by their owner, and replace any existing files. */
export const copySigningKey = (from: string, to: string): void => {
  createDirectoryDurably(dirname(to), 0o700)
  for (const [source, target] of [
    [from, to],
    [getRotationFilePath(from), getRotationFilePath(to)],
  ] as const) {
    rmSync(target, { force: true })
    if (existsSync(source)) {
      writeFileDurably(target, readFileSync(source), 'wx')
    } else {
      syncDirectory(dirname(target))
    }
  }
}
