import { randomBytes } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { readSettings, withEnvFile } from '#platform/settings'
import { readCodeBlock } from '../../../test/support/programs/documented-programs.js'

/** Loads the settings from the examples on these pages as one `.env` file, with the placeholders filled in. */
const loadDocumentedSettings = async (...pages: readonly (readonly [page: string, text: string])[]) => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-documented-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const text = (await Promise.all(pages.map(([page, searchText]) => readCodeBlock(`docs/how-to/${page}.md`, searchText)))).join('')
  const envFileContent = text.replaceAll('…', () => randomBytes(32).toString('hex'))
  await writeFile(join(directory, '.env'), envFileContent)
  return readSettings(withEnvFile({}, join(directory, '.env')))
}

it('does not require an API keys file with the settings from the OIDC guide', async () => {
  const invalidVariables = (await loadDocumentedSettings(['use-oidc', 'OIDC_ISSUER='])).problems.map(({ variable }) => variable)
  expect(invalidVariables.filter((variable) => !variable.startsWith('LIVE_'))).toEqual([])
})
