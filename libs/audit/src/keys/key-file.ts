import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto'
import { existsSync, linkSync, lstatSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { createDirectoryDurably, readSmallFile, replaceFileAtomically, syncDirectory } from '#files'
import { decodeText, findEncodingProblem } from '#formats'
import { signRotationStatement } from '../notes/sign.js'
import { createNoteVerifier } from '../notes/verifier.js'

/**
 * Reads an unencrypted Ed25519 private key in PKCS#8 PEM format.
 * @returns The key, or an error description in `why`. Print `why` after the file name. It never includes the file's content.
 */
export const readKeyFile = (file: string) => {
  const unreadable = (why: string) => ({ ok: false, problem: 'unreadable', why }) as const
  let text: string
  try {
    text = decodeText(readSmallFile(file))
  } catch (error) {
    const { code = 'unknown reason' } = error as NodeJS.ErrnoException
    return code === 'ENOENT' ? ({ ok: false, problem: 'missing', why: 'does not exist' } as const) : unreadable(`cannot be read (${code})`)
  }
  try {
    const privateKey = createPrivateKey(text)
    if (privateKey.asymmetricKeyType === 'ed25519') {
      return { ok: true, privateKey } as const
    }
    return unreadable(`contains a key of type ${privateKey.asymmetricKeyType}, not Ed25519`)
  } catch {
    const encodingProblem = findEncodingProblem(text)
    // Discard the parser's message, because it could quote the key.
    return unreadable(
      `cannot be read: it is not an unencrypted private key in PEM format${encodingProblem ? `, and ${encodingProblem}` : ''}`,
    )
  }
}

/** Returns the path of the file that stores signed key rotation statements until the ledger has switched to the new key. */
export const getRotationFilePath = (keyFile: string): string => `${keyFile}.rotation`

const toPem = (privateKey: KeyObject): string => privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()

/**
 * Generates a key and saves it in a file that only its owner can read.
 * @throws Error if the file already exists or cannot be written.
 */
export const createKeyFile = (file: string): KeyObject => {
  const { privateKey } = generateKeyPairSync('ed25519')
  createDirectoryDurably(dirname(file))
  // Write to a temporary file first, so that a crash cannot leave a partial key. Unlike a rename, a link never overwrites a file.
  const tempPath = `${file}.${process.pid}.new`
  writeFileSync(tempPath, toPem(privateKey), { mode: 0o600, flush: true })
  try {
    linkSync(tempPath, file)
  } catch (error) {
    // Some volumes, such as FAT drives, SMB shares, and object storage mounts, have no hard links. The error code differs among them.
    if (lstatSync(file, { throwIfNoEntry: false })) {
      throw error
    }
    renameSync(tempPath, file)
  } finally {
    rmSync(tempPath, { force: true })
  }
  syncDirectory(dirname(file))
  return privateKey
}

interface RotationRequest {
  readonly file: string
  readonly origin: string
  /** The time of the rotation: an RFC 3339 UTC timestamp with milliseconds. */
  readonly at: string
  /** If true, no backup of the old private key is kept. */
  readonly removeOld: boolean
}

/**
 * Replaces the key in a file. It also writes a rotation statement, which names the new key and is signed with the old key. The order of
 * the writes matters: after a crash, either the old key is still in place, or the new key is in place along with its statement.
 *
 * @returns Both public keys and the paths of the additional files, or `why` if the existing key cannot be used.
 * @throws Error if the files cannot be written.
 */
export const rotateKeyFile = async ({ file, origin, at, removeOld }: RotationRequest) => {
  const oldKey = readKeyFile(file)
  if (!oldKey.ok) {
    return { ok: false, why: `${file} ${oldKey.why}` } as const
  }
  const from = createNoteVerifier(origin, createPublicKey(oldKey.privateKey))
  const { privateKey, publicKey } = generateKeyPairSync('ed25519')
  const to = createNoteVerifier(origin, publicKey)

  const rotationFile = getRotationFilePath(file)
  const oldPublicFile = `${file}.${from.keyId}.pub`
  const oldPrivateFile = removeOld ? undefined : `${file}.${from.keyId}.old`
  await replaceFileAtomically(oldPublicFile, from.publicKey.export({ type: 'spki', format: 'pem' }).toString())
  if (oldPrivateFile !== undefined) {
    await replaceFileAtomically(oldPrivateFile, toPem(oldKey.privateKey))
  }
  // Keep the statements from earlier rotations, because the ledger may not have registered those keys yet.
  const earlierStatements = existsSync(rotationFile) ? decodeText(readFileSync(rotationFile)) : ''
  const statement = signRotationStatement({ origin, from: from.vkey, to: to.vkey, at }, { name: origin, privateKey: oldKey.privateKey })
  await replaceFileAtomically(rotationFile, earlierStatements + statement)
  await replaceFileAtomically(file, toPem(privateKey))
  return { ok: true, from, to, rotationFile, oldPublicFile, oldPrivateFile } as const
}
