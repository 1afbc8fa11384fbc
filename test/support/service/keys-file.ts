import { createHash, randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'

export const allScopes = ['rooms:read', 'rooms:command', 'events:read', 'audit:read', 'admin'] as const

/** Builds the entry for a secret in an API keys file. */
export const buildKeyEntry = (secret: string, scopes: readonly string[], id = secret) => ({
  id,
  sha256: createHash('sha256').update(secret).digest('hex'),
  scopes,
})

/** Writes an API keys file from a map of secrets to scopes, and returns its path. */
export const writeKeysFile = async (directory: string, scopesBySecret: Readonly<Record<string, readonly string[]>>): Promise<string> => {
  const file = join(directory, `keys-${randomBytes(4).toString('hex')}.json`)
  await writeFile(file, JSON.stringify(Object.entries(scopesBySecret).map(([secret, scopes]) => buildKeyEntry(secret, scopes))))
  return file
}
