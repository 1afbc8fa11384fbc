import { hash, timingSafeEqual } from 'node:crypto'
import { statSync } from 'node:fs'
import { readSmallFile } from '#files'
import { decodeText, findEncodingProblem, tryParseJson } from '#formats'
import { isHashOfWeakSecret } from '../settings/published-secrets.js'
import { scopes, type Credential, type Scope } from '../routes/credential.js'

interface ApiKey {
  readonly credential: Credential
  readonly sha256: Buffer
  /** Changes whenever the secret does. */
  readonly fingerprint: string
  /** The fingerprint of the previous secret, if its webhooks outlast the rotation. */
  readonly keepsWebhooksOf?: string
}

/**
 * An API key, without its secret.
 * @schemaName KnownKey
 */
export interface ApiKeySummary {
  readonly id: string
  readonly scopes: readonly Scope[]
  readonly mayActFor: boolean
  /** When the key was last used on this instance, or null if it has not been used since the instance started. */
  readonly lastUsedAt: string | null
}

/** The API keys file is invalid. The message names the file and the entry, and never contains a secret. */
export class ApiKeysFileError extends Error {
  override readonly name = 'ApiKeysFileError'
}

interface KeysFileOptions {
  /** Allows weak keys and a file that other users can write, because a sandbox has no real data to protect. */
  readonly isSandbox?: boolean
}

/** Loads the API keys from a file. Throws `ApiKeysFileError` if the file is unreadable or invalid. */
export const openApiKeys = (file: string, options?: KeysFileOptions) => {
  let fingerprint = fingerprintFile(file)
  let keys = readKeysFile(file, options)
  const newVersions = [keys]
  const reloadListeners = new Set<() => void>()
  const lastUsedById = new Map<string, number>()
  return {
    /** Checks whether the file has changed since the last attempt to load it. */
    hasChanged: (): boolean => fingerprintFile(file) !== fingerprint,
    /** Reads the file again. If it is invalid, this throws `ApiKeysFileError` and the previous keys stay in effect. */
    reload: (): void => {
      fingerprint = fingerprintFile(file)
      keys = readKeysFile(file, options)
      newVersions.push(keys)
      for (const listener of reloadListeners) {
        listener()
      }
    },
    /** Calls the listener after each successful reload, until the returned function is called. */
    onReload: (listener: () => void): (() => void) => {
      reloadListeners.add(listener)
      return () => void reloadListeners.delete(listener)
    },
    /** Returns each version of the file that was loaded since the last call, oldest first. */
    takeNewVersions: (): (readonly ApiKey[])[] => newVersions.splice(0),
    /**
     * Finds the API key with this secret. Every key is compared in constant time, so timing reveals nothing about the secrets or their
     * order.
     */
    verify: (secret: string): Credential | undefined => {
      // Hashing to a string lets `Buffer.from` use Node's buffer pool. Allocating a separate buffer would cost more than the hash itself.
      const secretHash = Buffer.from(hash('sha256', secret, 'binary'), 'binary')
      const match = keys.reduce<ApiKey | undefined>((found, key) => (timingSafeEqual(secretHash, key.sha256) ? key : found), undefined)
      if (match) {
        lastUsedById.set(match.credential.id, Date.now())
      }
      return match?.credential
    },
    /**
     * Returns the API key with this ID. It also updates the key's last-used time, because browser sessions authenticate through this
     * method.
     */
    findById: (id: string): ApiKey | undefined => {
      const key = keys.find(({ credential }) => credential.id === id)
      if (key) {
        lastUsedById.set(id, Date.now())
      }
      return key
    },
    /** Returns the keys that are in effect, without counting as their use. */
    getCurrentVersion: (): readonly ApiKey[] => keys,
    list: (): readonly ApiKeySummary[] =>
      keys.map(({ credential: { id, scopes: granted, mayActFor } }) => {
        const usedAt = lastUsedById.get(id)
        return { id, scopes: granted, mayActFor, lastUsedAt: usedAt === undefined ? null : new Date(usedAt).toISOString() }
      }),
  }
}
export type ApiKeys = ReturnType<typeof openApiKeys>

/** Fingerprints a file by its content. The modification time is unreliable: copying can preserve it, and some file systems round it. */
const fingerprintFile = (file: string): string => {
  try {
    return `${statSync(file).mode} ${hash('sha256', readSmallFile(file))}`
  } catch (error) {
    return String((error as NodeJS.ErrnoException).code)
  }
}

/**
 * Reads an API keys file, which has the form `[{"id", "sha256", "scopes", "mayActFor"?, "keepsWebhooksOf"?}]`.
 * @throws ApiKeysFileError for the first invalid entry, or if users other than the owner can write to the file.
 */
const readKeysFile = (file: string, { isSandbox = false }: KeysFileOptions = {}): readonly ApiKey[] => {
  const text = readText(file)
  if (!isSandbox) {
    assertOnlyOwnerCanWrite(file)
  }
  return parseApiKeys(text, file, { isSandbox })
}

/**
 * Parses and validates the content of an API keys file.
 * @param file The file's name, for error messages.
 * @throws ApiKeysFileError for the first invalid entry.
 */
export const parseApiKeys = (text: string, file: string, { isSandbox = false }: KeysFileOptions = {}): readonly ApiKey[] => {
  const encodingProblem = findEncodingProblem(text)
  if (encodingProblem) {
    throw new ApiKeysFileError(`${file} ${encodingProblem}`)
  }
  const entries = tryParseJson(text)
  if (entries === undefined) {
    throw new ApiKeysFileError(`${file} cannot be read as JSON: syntax error`)
  }
  if (!Array.isArray(entries)) {
    throw new ApiKeysFileError(`${file} must contain a JSON array of keys`)
  }
  const keys = entries.map((entry, index) => parseKey(entry, `${file}, entry ${index + 1}`))
  keys.forEach(({ credential, sha256 }, index) => {
    const location = `${file}, entry ${index + 1}`
    const earlierKeys = keys.slice(0, index)
    if (earlierKeys.some((key) => key.credential.id === credential.id)) {
      throw new ApiKeysFileError(`${location}: the id ${JSON.stringify(credential.id)} is already used by another entry`)
    }
    if (!isSandbox && isHashOfWeakSecret(sha256.toString('hex'))) {
      throw new ApiKeysFileError(
        `${location}: its secret is empty, a single character, or published in the documentation. Replace it with: room-ledger keys rotate ${credential.id}`,
      )
    }
    // If two keys had the same secret, we could not tell which key made a request.
    if (earlierKeys.some((key) => key.sha256.equals(sha256))) {
      throw new ApiKeysFileError(`${location}: its secret is already used by another entry`)
    }
  })
  return keys
}

const readText = (file: string): string => {
  try {
    return decodeText(readSmallFile(file))
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    const remedy = code === 'ENOENT' ? '. Create it with: room-ledger keys add operator --scopes admin,rooms:read' : ''
    throw new ApiKeysFileError(`${file} cannot be read as JSON: ${code}${remedy}`)
  }
}

/** Throws if users other than the owner can write to the file, because they could give themselves a key with every scope. */
const assertOnlyOwnerCanWrite = (file: string): void => {
  if (process.platform !== 'win32' && statSync(file).mode & 0o022) {
    throw new ApiKeysFileError(`${file} is writable by other users. Run: chmod go-w ${file}`)
  }
}

const allowedFields = ['id', 'sha256', 'scopes', 'mayActFor', 'keepsWebhooksOf']

const isSha256 = (value: unknown): value is string => typeof value === 'string' && /^[0-9a-f]{64}$/i.test(value)
const toFingerprint = (sha256: string): string => hash('sha256', Buffer.from(sha256, 'hex'))

const parseKey = (entry: unknown, location: string): ApiKey => {
  if (typeof entry !== 'object' || entry === null) {
    throw new ApiKeysFileError(`${location} must be an object`)
  }
  // The message does not name the unknown field, because a secret may have been pasted there by mistake.
  if (Object.keys(entry).some((name) => !allowedFields.includes(name))) {
    throw new ApiKeysFileError(`${location} may contain only ${allowedFields.join(', ')}`)
  }
  const { id, sha256, scopes: granted, mayActFor = false, keepsWebhooksOf } = entry as Record<string, unknown>
  if (typeof id !== 'string' || id === '' || Buffer.byteLength(id) > 128 || /\p{Cc}/u.test(id)) {
    throw new ApiKeysFileError(`${location}: id must be a string of 1 to 128 bytes without control characters`)
  }
  if (!isSha256(sha256)) {
    throw new ApiKeysFileError(`${location}: sha256 must be the SHA-256 hash of the secret, in hex`)
  }
  if (!Array.isArray(granted) || !granted.every((scope): scope is Scope => scopes.includes(scope as Scope))) {
    throw new ApiKeysFileError(`${location}: scopes must be an array with any of ${scopes.join(', ')}`)
  }
  if (typeof mayActFor !== 'boolean') {
    throw new ApiKeysFileError(`${location}: mayActFor must be true or false`)
  }
  if (keepsWebhooksOf !== undefined && !isSha256(keepsWebhooksOf)) {
    throw new ApiKeysFileError(`${location}: keepsWebhooksOf must be the SHA-256 hash of the previous secret, in hex`)
  }
  return {
    credential: { kind: 'apiKey', id, scopes: granted, mayActFor },
    sha256: Buffer.from(sha256, 'hex'),
    fingerprint: toFingerprint(sha256),
    ...(keepsWebhooksOf !== undefined && { keepsWebhooksOf: toFingerprint(keepsWebhooksOf) }),
  }
}
