import { createHash } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { isHashOfWeakSecret, findSecretWeakness } from '#platform'
import { root } from './support/compose-model.js'

/** The files that users read and copy from. Tests are excluded because they use their own secrets. */
const files = globSync(['*.{md,yml}', 'Dockerfile', '{docs,deploy}/**/*.*', '{apps,libs}/*/src/**/*.*'], { cwd: root })
const texts = files.map((file) => readFileSync(join(root, file), 'utf8'))
const findMatches = (pattern: RegExp): string[] => [
  ...new Set(texts.flatMap((text) => [...text.matchAll(pattern)].map(([, value]) => value!))),
]

/** Finds assignments such as `LIVE_SECRET_KEY=…` and `SANDBOX_CALLBACK_TOKEN: &name …`. Variables and placeholders are ignored. */
const secrets = findMatches(
  /(?:SECRET_KEY|TOKEN|PATH_SECRET|API_KEY|\bKEY|\bSECRET)['"]?\s*[:=]\s*(?:&[\w-]+\s+)?['"]?([\w.~+-]{8,})(?=['"\s]|$)(?!['"]?\s*[,.(\]])/gm,
).filter((value) => !/^[A-Z_]+$/.test(value))
const hashes = findMatches(/"sha256": *"([\da-f]{64})"/gi)

describe('the check for secrets that are published in the documentation and examples', () => {
  it('finds the Compose secrets, the Compose API key, and the sandbox key', () => {
    expect(secrets).toEqual(
      expect.arrayContaining(['trying-only-callback-token', 'trying-only-never-in-production', expect.stringMatching(/^0011[\da-f]{60}$/)]),
    )
    expect(hashes.length).toBeGreaterThan(0)
  })

  it.each(secrets)('rejects %s outside sandbox mode', (secret) => {
    expect(findSecretWeakness(secret)).toBeDefined()
    expect(isHashOfWeakSecret(createHash('sha256').update(secret).digest('hex'))).toBe(true)
  })

  it.each(hashes)('rejects the API key with the hash %s outside sandbox mode', (hash) => {
    expect(isHashOfWeakSecret(hash)).toBe(true)
  })
})
