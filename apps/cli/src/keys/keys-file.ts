import {
  closeSync,
  constants,
  existsSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  realpathSync,
  rmdirSync,
  statSync,
  writeSync,
} from 'node:fs'
import { uptime } from 'node:os'
import { dirname } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { createDirectoryDurably, readSmallFile, syncDirectory } from '#files'
import { decodeText } from '#formats'
import { checkDirectoryWritable, checkFileAccess, openApiKeys, parseApiKeys } from '#platform/settings'
import { getErrorCode, printError, UserError } from '../common/run-command.js'

export interface KeyEntry {
  readonly id: string
  readonly sha256: string
  readonly scopes: readonly string[]
  readonly mayActFor?: boolean
  /** The previous `sha256`. It names that secret, so that it does not also cover a later rotation. */
  readonly keepsWebhooksOf?: string | undefined
}

/**
 * Reads the entries of an API keys file. A missing or empty file has none. Weak secrets are accepted, so that they can be removed.
 * @throws UserError or ApiKeysFileError if the file is unreadable or invalid
 */
export const readKeyEntries = (file: string): readonly KeyEntry[] => {
  let text: string
  try {
    text = decodeText(readSmallFile(file)).trim() || '[]'
  } catch (error) {
    if (getErrorCode(error) === 'ENOENT') {
      return []
    }
    throw new UserError(`API_KEYS_FILE: ${checkFileAccess(file, constants.R_OK) ?? `${file} cannot be read (${getErrorCode(error)})`}`)
  }
  parseApiKeys(text, file, { isSandbox: true })
  return JSON.parse(text) as KeyEntry[]
}

/**
 * Changes the entries of an API keys file, and creates the file if needed. Concurrent commands do not overwrite each other's changes.
 * @throws UserError or ApiKeysFileError if the file is unwritable or invalid, or if the new entries are invalid
 */
export const updateKeyEntries = async (file: string, update: (entries: readonly KeyEntry[]) => readonly KeyEntry[]): Promise<void> => {
  const accessProblem = existsSync(file) ? checkFileAccess(file) : checkDirectoryWritable(dirname(file))
  if (accessProblem !== undefined) {
    throw new UserError(`API_KEYS_FILE: ${accessProblem}`)
  }
  createDirectoryDurably(dirname(file))
  const releaseLock = await acquireLock(`${file}.lock`)
  try {
    const text = `${JSON.stringify(update(readKeyEntries(file)), null, 2)}\n`
    parseApiKeys(text, file, { isSandbox: true })
    overwriteFile(file, Buffer.from(text))
  } finally {
    releaseLock()
  }
}

/** Checks the file by the rules of a service with a real vendor, and warns if that service would reject it. Returns true if it would. */
export const warnIfServiceRejects = (file: string): boolean => {
  try {
    openApiKeys(file)
    return false
  } catch (error) {
    printError(`Warning: ${(error as Error).message}`)
    printError('Until you fix this, a service with a real vendor rejects the file. A running service keeps accepting its previous keys.')
    return true
  }
}

const lockTimeoutMs = 5000

/** A lock from before the machine started was left by a power failure. */
const removeStaleLock = (lockPath: string): void => {
  try {
    if (statSync(lockPath).mtimeMs < Date.now() - uptime() * 1000) {
      rmdirSync(lockPath)
    }
  } catch {
    // There is usually no lock. If one cannot be removed, `acquireLock` reports it.
  }
}

/** @returns a function that releases the lock */
const acquireLock = async (lockPath: string): Promise<() => void> => {
  removeStaleLock(lockPath)
  const deadline = performance.now() + lockTimeoutMs
  while (performance.now() < deadline) {
    try {
      mkdirSync(lockPath)
      return () => {
        rmdirSync(lockPath)
        syncDirectory(dirname(lockPath))
      }
    } catch (error) {
      // Continue without a lock if the lock cannot be created. The keys file may be writable even though its directory is read-only, for
      // example if the file is mounted into a container.
      if (getErrorCode(error) !== 'EEXIST') {
        return () => undefined
      }
    }
    await delay(20)
  }
  throw new UserError(`Another command is changing the API keys. If none is running, remove the directory ${lockPath}.`)
}

/**
 * Writes in place instead of renaming a new file over the old one. A container that mounts this single file would keep seeing the old
 * file after a rename, so a revoked key would stay valid. Writing in place also keeps the owner, the mode, and any symbolic link.
 */
const overwriteFile = (file: string, content: Buffer): void => {
  const descriptor = openSync(file, constants.O_RDWR | constants.O_CREAT, 0o600)
  try {
    const previousContent = readFileSync(descriptor)
    try {
      if (content.length > previousContent.length) {
        writePadded(descriptor, previousContent, content.length)
      }
      replaceContent(descriptor, content, previousContent.length)
    } catch (error) {
      replaceContent(descriptor, previousContent, 0)
      throw new UserError(`API_KEYS_FILE: ${file} cannot be written (${getErrorCode(error)})`, { cause: error })
    }
  } finally {
    closeSync(descriptor)
  }
  syncDirectory(dirname(realpathSync(file)))
}

const replaceContent = (descriptor: number, content: Buffer, previousLength: number): void => {
  writePadded(descriptor, content, previousLength)
  ftruncateSync(descriptor, content.length)
  fsyncSync(descriptor)
}

/**
 * A file's content and its size reach the disk separately. The size therefore changes only by trailing spaces, in a step of its own, so
 * that the file is valid JSON with either size.
 */
const writePadded = (descriptor: number, content: Buffer, minLength: number): void => {
  const padded = Buffer.alloc(Math.max(content.length, minLength), ' ')
  content.copy(padded)
  for (let offset = 0; offset < padded.length;) {
    offset += writeSync(descriptor, padded, offset, padded.length - offset, offset)
  }
  fsyncSync(descriptor)
}
