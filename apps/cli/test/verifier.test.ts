import { readFile } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { build, type Rolldown } from 'vite'

it.each([
  ['verify.mjs', 'apps/cli/verifier.config.ts'],
  ['verify.html', 'apps/console/verifier.config.ts'],
])('keeps %s up to date with its source (to fix, run npm run verifier)', async (name, configFile) => {
  const buildResult = (await build({ configFile, build: { write: false } })) as Rolldown.RolldownOutput
  const [file] = buildResult.output as readonly (Rolldown.OutputChunk | Rolldown.OutputAsset)[]
  expect(await readFile(`libs/audit/${name}`, 'utf8')).toBe(file!.type === 'chunk' ? file!.code : file!.source)
})
