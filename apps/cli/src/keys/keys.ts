import { hash, randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { createSettingsReader, isVendorConfigured, scopes as knownScopes, SettingsError, type Environment } from '#platform/settings'
import { withPreservedFileOwnership } from '../common/file-ownership.js'
import { formatTable, print, printError, UserError } from '../common/run-command.js'
import { loadServeSettings, readEnv, withSandboxDefaults } from '../common/settings.js'
import { readKeyEntries, updateKeyEntries, warnIfServiceRejects, type KeyEntry } from './keys-file.js'

interface KeysOptions {
  readonly file?: string
}

interface AddKeyOptions extends KeysOptions {
  readonly scopes: string
  readonly mayActFor?: boolean
}

/** Runs `room-ledger keys add`. Only the secret goes to standard output, so that a script can capture it. */
export const addKey = async (id: string, options: AddKeyOptions): Promise<void> => {
  const file = findKeysFile(options)
  const secret = randomBytes(32).toString('hex')
  const newEntry = { id, sha256: hash('sha256', secret), scopes: parseScopes(options.scopes), mayActFor: options.mayActFor ?? false }
  const appendEntry = (entries: readonly KeyEntry[]): readonly KeyEntry[] => {
    if (entries.some((entry) => entry.id === id)) {
      throw new UserError(
        `${file} already has a key with the ID ${id}. Choose another ID, or give that key a new secret with: room-ledger keys rotate ${id}`,
      )
    }
    return [...entries, newEntry]
  }
  await withPreservedFileOwnership(() => updateKeyEntries(file, appendEntry), [file])
  print(`${secret}\n`)
  printError(`Added the key ${id} to ${file}. Save its secret now, because it cannot be shown again.`)
  warnIfServiceRejects(file)
}

/** Runs `room-ledger keys list`. */
export const listKeys = (options: KeysOptions & { readonly json?: boolean }): void => {
  const file = findExistingKeysFile(options)
  const keys = readKeyEntries(file).map(({ id, scopes, mayActFor = false }) => ({ id, scopes, mayActFor }))
  warnIfServiceRejects(file)
  if (options.json) {
    print(`${JSON.stringify(keys, null, 2)}\n`)
    return
  }
  const rows = keys.map(({ id, scopes, mayActFor }) => [id, scopes.join(','), mayActFor ? 'yes' : 'no'])
  print(formatTable(['ID', 'SCOPES', 'MAY ACT FOR'], rows))
}

/** Runs `room-ledger keys remove`. */
export const removeKey = async (id: string, options: KeysOptions): Promise<void> => {
  const file = findExistingKeysFile(options)
  await updateKeyEntries(file, (entries) => {
    assertKeyExists(entries, id, file)
    return entries.filter((entry) => entry.id !== id)
  })
  const effect = warnIfServiceRejects(file) ? 'It is not revoked yet.' : 'A running service stops accepting it within a few seconds.'
  print(`Removed the key ${id} from ${file}. ${effect}\n`)
  for (const line of await describePausedWebhooks(id)) {
    print(`${line}\n`)
  }
}

/** Revoking a key must not depend on the store or on other settings, so a failure here only changes the advice. */
const describePausedWebhooks = async (id: string): Promise<readonly string[]> => {
  try {
    const { describeAffectedWebhooks } = await import('./affected-webhooks.js')
    return (await describeAffectedWebhooks(loadServeSettings().eventStore, id)).map((description) => `The webhook ${description}.`)
  } catch {
    return [
      'The service pauses any webhook that depends on this key. The ledger cannot be read from here, so find them with room-ledger doctor.',
    ]
  }
}

/** Runs `room-ledger keys rotate`. The ID stays, so the client keeps its consumers and idempotency keys. */
export const rotateApiKey = async (id: string, options: KeysOptions & { readonly keepWebhooks?: boolean }): Promise<void> => {
  const file = findExistingKeysFile(options)
  const secret = randomBytes(32).toString('hex')
  const rotate = (entry: KeyEntry): KeyEntry => ({
    ...entry,
    sha256: hash('sha256', secret),
    keepsWebhooksOf: options.keepWebhooks ? entry.sha256 : undefined,
  })
  await updateKeyEntries(file, (entries) => {
    assertKeyExists(entries, id, file)
    return entries.map((entry) => (entry.id === id ? rotate(entry) : entry))
  })
  print(`${secret}\n`)
  const effect = warnIfServiceRejects(file) ? 'is not revoked yet' : 'stops working within a few seconds'
  printError(`The key ${id} has a new secret. Save it now, because it cannot be shown again. The old secret ${effect}.`)
  for (const line of options.keepWebhooks ? [] : await describePausedWebhooks(id)) {
    printError(line)
  }
}

const assertKeyExists = (entries: readonly KeyEntry[], id: string, file: string): void => {
  if (!entries.some((entry) => entry.id === id)) {
    throw new UserError(`${file} has no key with the ID ${id}. To see the IDs, run: room-ledger keys list`)
  }
}

/**
 * Returns the path of the API keys file. No setting other than `API_KEYS_FILE` is needed, so keys can be created before the setup is
 * complete.
 */
const findKeysFile = (options: KeysOptions): string => {
  if (options.file !== undefined) {
    return options.file
  }
  const env = readEnv()
  const { path, problems } = createSettingsReader(env)
  const file = path('API_KEYS_FILE') ?? findDemoKeysFile(env)
  if (problems.length > 0) {
    throw new SettingsError(problems)
  }
  if (file === undefined) {
    throw new UserError('API_KEYS_FILE is not set. Set it to a path such as keys.json, in the environment or in .env, or pass --file.')
  }
  return file
}

/** Returns the file that sandbox mode created on its first start, unless the service now uses a real vendor. */
const findDemoKeysFile = (env: Environment): string | undefined => {
  const file = withSandboxDefaults(env).API_KEYS_FILE
  return !isVendorConfigured(env) && existsSync(file) ? file : undefined
}

const findExistingKeysFile = (options: KeysOptions): string => {
  const file = findKeysFile(options)
  if (!existsSync(file)) {
    throw new UserError(`API_KEYS_FILE: ${file} does not exist. Create it with: room-ledger keys add ID --scopes A,B`)
  }
  return file
}

/** Accepts spaces as well as commas, because PowerShell passes an unquoted `A,B` as `A B`. */
const parseScopes = (text: string): readonly string[] => {
  const scopes = [...new Set(text.split(/[\s,]+/).filter((scope) => scope !== ''))]
  const unknownScope = scopes.find((scope) => !knownScopes.some((known) => known === scope))
  if (scopes.length === 0 || unknownScope !== undefined) {
    const problem = unknownScope === undefined ? 'is empty' : `contains the unknown scope ${unknownScope}`
    throw new UserError(`--scopes ${problem}. The scopes are ${knownScopes.join(', ')}.`)
  }
  return scopes
}
