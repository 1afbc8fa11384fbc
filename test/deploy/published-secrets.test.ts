import { createHash } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { isWeakHash, findSecretWeakness } from '#platform'
import { root } from './support/compose-model.js'

/** Everything that people read and copy from. Tests make secrets of their own. */
const files = globSync(['*.{md,yml}', 'Dockerfile', '{docs,deploy}/**/*.*', '{apps,libs}/*/src/**/*.*'], { cwd: root })
const texts = files.map((file) => readFileSync(join(root, file), 'utf8'))
const found = (pattern: RegExp): string[] => [...new Set(texts.flatMap((text) => [...text.matchAll(pattern)].map(([, value]) => value!)))]

/** `LIVE_SECRET_KEY=…`, `SANDBOX_CALLBACK_TOKEN: &name …`, `KEY=…` before a curl. What begins with $ or holds … is none. */
const secrets = found(
  /(?:SECRET_KEY|TOKEN|PATH_SECRET|\bKEY|\bSECRET)['"]?\s*[:=]\s*(?:&[\w-]+\s+)?['"]?([\w.~+-]{8,})(?=['"\s]|$)(?!['"]?\s*[,.(\]])/gm,
).filter((value) => !/^[A-Z_]+$/.test(value))
const hashes = found(/"sha256": *"([\da-f]{64})"/gi)

describe('secrets that the documentation and the examples print', () => {
  it('are found: those of docker compose, its API key, the key of a sandbox', () => {
    expect(secrets).toEqual(
      expect.arrayContaining(['trying-only-callback-token', 'trying-only-never-in-production', expect.stringMatching(/^0011[\da-f]{60}$/)]),
    )
    expect(hashes.length).toBeGreaterThan(0)
  })

  it.each(secrets)('%s is refused outside of a sandbox', (secret) => {
    expect(findSecretWeakness(secret)).toBeDefined()
    expect(isWeakHash(createHash('sha256').update(secret).digest('hex'))).toBe(true)
  })

  it.each(hashes)('the API key of the hash %s is refused outside of a sandbox', (hash) => {
    expect(isWeakHash(hash)).toBe(true)
  })
})
