import { randomBytes } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { buildProductionChecklist, readSettings, withEnvFile } from '#platform/settings'
import { readCodeBlock } from '../../../test/support/documented-programs.js'

/** Loads the settings from the examples on these pages as one `.env` file, with the placeholders filled in. */
const loadDocumentedSettings = async (...pages: readonly (readonly [page: string, text: string])[]) => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-documented-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const text = (await Promise.all(pages.map(([page, searchText]) => readCodeBlock(`docs/how-to/${page}.md`, searchText)))).join('')
  const envFileContent = text.replace('APP_ID=…', 'APP_ID=1400000000').replaceAll('…', () => randomBytes(32).toString('hex'))
  await writeFile(join(directory, '.env'), envFileContent)
  return readSettings(withEnvFile({}, join(directory, '.env')))
}

it("finds no errors and only two recommendations when checking the production guide's example settings", async () => {
  const { settings, problems } = await loadDocumentedSettings(['go-to-production', 'LEDGER_ORIGIN='])
  expect(problems).toEqual([])
  expect(buildProductionChecklist(settings).flatMap(({ detail }) => detail?.split(' ')[0] ?? [])).toEqual([
    'AUDIT_SIGNING_KEY_FILE:',
    'LIVE_CALLBACK_ALLOWED_IPS',
  ])
})

it('accepts the vendor settings from the production guide', async () => {
  expect((await loadDocumentedSettings(['go-to-production', 'LIVE_BASE_URL='])).problems).toEqual([])
})

it("finds the ledger origin and the vendor app ID in the production guide's settings, because neither can be changed later", async () => {
  const { settings } = await loadDocumentedSettings(['go-to-production', 'LIVE_BASE_URL='])
  expect([settings.ledgerOrigin, String(settings.live.sdkAppId)]).toEqual(['ledger.example.org/rooms', '1400000000'])
})

it('does not require an API keys file with the settings from the OIDC guide', async () => {
  const invalidVariables = (await loadDocumentedSettings(['use-oidc', 'OIDC_ISSUER='])).problems.map(({ variable }) => variable)
  expect(invalidVariables.filter((variable) => !variable.startsWith('LIVE_'))).toEqual([])
})
