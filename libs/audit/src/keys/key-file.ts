import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto'
import { existsSync, linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { signRotationStatement } from '../notes/sign.js'
import { createNoteVerifier } from '../notes/verifier.js'
import { replaceFileAtomically } from '../replace-file.js'

/**
 * Reads an Ed25519 private key (PEM, PKCS#8, without a password).
 * @returns the key, or `why` there is none: it continues the name of the file, and repeats nothing of what is in it
 */
export const readKeyFile = (file: string) => {
  const unreadable = (why: string) => ({ ok: false, problem: 'unreadable', why }) as const
  let text: string
  try {
    text = readFileSync(file, 'utf8')
  } catch (error) {
    const { code = 'unknown reason' } = error as NodeJS.ErrnoException
    return code === 'ENOENT' ? ({ ok: false, problem: 'missing', why: 'is not there' } as const) : unreadable(`cannot be read (${code})`)
  }
  try {
    const privateKey = createPrivateKey(text)
    if (privateKey.asymmetricKeyType === 'ed25519') {
      return { ok: true, privateKey } as const
    }
    return unreadable(`holds a key of another kind (${privateKey.asymmetricKeyType}), not Ed25519`)
  } catch {
    // The parser's message could repeat what it has read.
    return unreadable('cannot be read: it is no PEM of a private key without a password')
  }
}

/** Keeps the former key's statement until the ledger has adopted the new key. */
export const getRotationFilePath = (keyFile: string): string => `${keyFile}.rotation`

const pemOf = (privateKey: KeyObject): string => privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()

/** Makes a key in a file that only its owner can read. @throws Error when the file exists, or cannot be written */
export const createKeyFile = (file: string): KeyObject => {
  const { privateKey } = generateKeyPairSync('ed25519')
  mkdirSync(dirname(file), { recursive: true })
  // Complete under another name first: a crash leaves no half of a key. A link never replaces a file.
  const draft = `${file}.${process.pid}.new`
  writeFileSync(draft, pemOf(privateKey), { mode: 0o600, flush: true })
  try {
    linkSync(draft, file)
  } finally {
    rmSync(draft)
  }
  return privateKey
}

interface RotationRequest {
  readonly file: string
  readonly origin: string
  /** RFC 3339 UTC with milliseconds. */
  readonly at: string
  /** The old private key is not kept beside the new one. */
  readonly removeOld: boolean
}

/**
 * Replaces the key in a file, and puts a statement beside it in which the old key vouches for the new one. The order of the
 * files matters: a crash leaves the old key in place, or the new one with its statement.
 *
 * @returns both keys and the files beside the new one; `why` when there is no usable key
 * @throws Error when nothing can be written there
 */
export const rotateKeyFile = async ({ file, origin, at, removeOld }: RotationRequest) => {
  const read = readKeyFile(file)
  if (!read.ok) {
    return { ok: false, why: `${file} ${read.why}` } as const
  }
  const from = createNoteVerifier(origin, createPublicKey(read.privateKey))
  const { privateKey, publicKey } = generateKeyPairSync('ed25519')
  const to = createNoteVerifier(origin, publicKey)

  const rotationFile = getRotationFilePath(file)
  const oldPublicFile = `${file}.${from.keyId}.pub`
  const oldPrivateFile = removeOld ? undefined : `${file}.${from.keyId}.old`
  await replaceFileAtomically(oldPublicFile, from.publicKey.export({ type: 'spki', format: 'pem' }).toString())
  if (oldPrivateFile !== undefined) {
    await replaceFileAtomically(oldPrivateFile, pemOf(read.privateKey))
  }
  // The statement of an earlier rotation is kept: its key may not have been adopted yet.
  const earlier = existsSync(rotationFile) ? readFileSync(rotationFile, 'utf8') : ''
  const statement = signRotationStatement({ origin, from: from.vkey, to: to.vkey, at }, { name: origin, privateKey: read.privateKey })
  await replaceFileAtomically(rotationFile, earlier + statement)
  await replaceFileAtomically(file, pemOf(privateKey))
  return { ok: true, from, to, rotationFile, oldPublicFile, oldPrivateFile } as const
}
