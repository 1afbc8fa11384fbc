import { hash, timingSafeEqual } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { isWeakHash } from '../settings/published-secrets.js'
import { scopes, type Credential, type Scope } from './credential.js'

interface Key {
  readonly credential: Credential
  readonly sha256: Buffer
}

/**
 * An API key as administrators see it.
 * @schemaName KnownKey
 */
export interface ApiKeySummary {
  readonly id: string
  readonly scopes: readonly Scope[]
  readonly mayActFor: boolean
  /** By this instance, since its start; null: not yet. */
  readonly lastUsedAt: string | null
}

/** The file of API keys cannot be used; the message names file and entry, never a secret. */
export class ApiKeysFileError extends Error {
  override readonly name = 'KeysFileError'
}

interface KeysFileOptions {
  /** Accepts published keys, and a file that others can write: nothing behind them is real. */
  readonly isSandbox?: boolean
}

/** @throws KeysFileError */
export const openApiKeys = (file: string, options?: KeysFileOptions) => {
  let keys = readKeysFile(file, options)
  const lastUsed = new Map<string, number>()
  return {
    /** Reads the file again. @throws KeysFileError, and keeps the keys it had. */
    reload: (): void => void (keys = readKeysFile(file, options)),
    /** Compares hashes in constant time, and all of them: neither secret nor place in the file shows. */
    verify: (secret: string): Credential | undefined => {
      // From Node's pool: a buffer with memory of its own costs more than the hash.
      const shown = Buffer.from(hash('sha256', secret, 'binary'), 'binary')
      const found = keys.reduce<Key | undefined>((match, key) => (timingSafeEqual(shown, key.sha256) ? key : match), undefined)
      if (found) {
        lastUsed.set(found.credential.id, Date.now())
      }
      return found?.credential
    },
    /** The key of that id, as it is now; a session uses it. */
    findById: (id: string): Key | undefined => {
      const found = keys.find(({ credential }) => credential.id === id)
      if (found) {
        lastUsed.set(id, Date.now())
      }
      return found
    },
    /** Describes the keys, without their secrets. */
    list: (): readonly ApiKeySummary[] =>
      keys.map(({ credential: { id, scopes: granted, mayActFor } }) => {
        const usedAt = lastUsed.get(id)
        return { id, scopes: granted, mayActFor, lastUsedAt: usedAt === undefined ? null : new Date(usedAt).toISOString() }
      }),
  }
}
export type ApiKeys = ReturnType<typeof openApiKeys>

/**
 * Reads a file of API keys, `[{"id", "sha256", "scopes", "mayActFor"?}]`.
 * @throws KeysFileError for the first entry that cannot be used, or when others than the owner could put one in.
 */
const readKeysFile = (file: string, { isSandbox = false }: KeysFileOptions = {}): readonly Key[] => {
  const entries = readJson(file)
  if (!isSandbox) {
    assertNobodyElseWrites(file)
  }
  if (!Array.isArray(entries)) {
    throw new ApiKeysFileError(`${file} must hold a JSON array of keys`)
  }
  const keys = entries.map((entry, i) => readKey(entry, `${file}, entry ${i + 1}`))
  keys.forEach(({ credential, sha256 }, i) => {
    const before = keys.slice(0, i)
    if (before.some((key) => key.credential.id === credential.id)) {
      throw new ApiKeysFileError(`${file}, entry ${i + 1}: the id ${JSON.stringify(credential.id)} comes twice`)
    }
    if (!isSandbox && isWeakHash(sha256.toString('hex'))) {
      throw new ApiKeysFileError(
        `${file}, entry ${i + 1}: its secret is empty, a single character, or printed in the documentation: make one with openssl rand -base64 24`,
      )
    }
    // Which of the two entries would an action belong to?
    if (before.some((key) => key.sha256.equals(sha256))) {
      throw new ApiKeysFileError(`${file}, entry ${i + 1}: its secret belongs to another entry too`)
    }
  })
  return keys
}

const readJson = (file: string): unknown => {
  try {
    return JSON.parse(readFileSync(file, 'utf8'))
  } catch (error) {
    throw new ApiKeysFileError(`${file} cannot be read as JSON: ${(error as NodeJS.ErrnoException).code ?? 'not well formed'}`)
  }
}

/** Write access to the file gives every scope. */
const assertNobodyElseWrites = (file: string): void => {
  if (process.platform === 'win32') {
    return
  }
  if (statSync(file).mode & 0o022) {
    throw new ApiKeysFileError(`${file} can be written by others than its owner: chmod go-w ${file}`)
  }
}

const known = ['id', 'sha256', 'scopes', 'mayActFor']

const readKey = (entry: unknown, where: string): Key => {
  if (typeof entry !== 'object' || entry === null) {
    throw new ApiKeysFileError(`${where} must be an object`)
  }
  const unknown = Object.keys(entry).find((name) => !known.includes(name))
  // A name may be a secret that slipped to the wrong side of the colon.
  if (unknown !== undefined) {
    throw new ApiKeysFileError(`${where} may hold only ${known.join(', ')}`)
  }
  const { id, sha256, scopes: granted, mayActFor = false } = entry as Record<string, unknown>
  if (typeof id !== 'string' || id === '' || Buffer.byteLength(id) > 128 || /\p{Cc}/u.test(id)) {
    throw new ApiKeysFileError(`${where}: id must be a text of 1 to 128 bytes without control characters`)
  }
  if (typeof sha256 !== 'string' || !/^[0-9a-f]{64}$/i.test(sha256)) {
    throw new ApiKeysFileError(`${where}: sha256 must be the hex SHA-256 of the secret`)
  }
  if (!Array.isArray(granted) || !granted.every((scope): scope is Scope => scopes.includes(scope as Scope))) {
    throw new ApiKeysFileError(`${where}: scopes must be a list out of ${scopes.join(', ')}`)
  }
  if (typeof mayActFor !== 'boolean') {
    throw new ApiKeysFileError(`${where}: mayActFor must be true or false`)
  }
  return { credential: { kind: 'apiKey', id, scopes: granted, mayActFor }, sha256: Buffer.from(sha256, 'hex') }
}
