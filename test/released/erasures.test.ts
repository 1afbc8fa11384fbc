import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { brotliDecompressSync } from 'node:zlib'
import { it } from 'vitest'
import { expectStoryComparesCleanly } from '../support/checks/export-verification.js'

/** `add-erasures.ts` writes these fixtures. */
const directory = join(import.meta.dirname, 'erasures')

it.each(readdirSync(directory))('the erasures and the retention in %s raise no alarm', async (name) => {
  const { key, exports } = JSON.parse(String(brotliDecompressSync(readFileSync(join(directory, name)))))
  await expectStoryComparesCleanly(exports, key)
})
