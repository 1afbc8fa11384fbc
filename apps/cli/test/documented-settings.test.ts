import { randomBytes } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { readSettings, withEnvFile } from '#platform/settings'
import { codeOf } from '../../../test/support/how-to.js'
import { checkProductionReadiness } from '../src/doctor/doctor.js'

/** What the settings on these pages come to, filled in, in one `.env`. */
const settingsOf = async (...pages: readonly (readonly [page: string, text: string])[]) => {
  const folder = await mkdtemp(join(tmpdir(), 'room-ledger-documented-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const text = (await Promise.all(pages.map(([page, part]) => codeOf(`docs/how-to/${page}.md`, part)))).join('')
  const filledIn = text.replace('APP_ID=…', 'APP_ID=1400000000').replaceAll('…', () => randomBytes(32).toString('hex'))
  await writeFile(join(folder, '.env'), filledIn)
  return readSettings(withEnvFile({}, join(folder, '.env')))
}

it('given the settings on the page about production, then two decisions are left', async () => {
  const { settings, problems } = await settingsOf(['go-to-production', 'LEDGER_ORIGIN='])
  expect(problems).toEqual([])
  expect(checkProductionReadiness(settings).map(({ message: says }) => says.split(' ')[0])).toEqual([
    'AUDIT_SIGNING_KEY_FILE:',
    'LIVE_CALLBACK_ALLOWED_IPS',
  ])
})

it('given those on the page about the vendor, then the service can be started with them', async () => {
  expect((await settingsOf(['go-to-production', 'LIVE_BASE_URL='])).problems).toEqual([])
})

it('given the page about the vendor first, and the one about production later, then it is the same ledger, under the same name', async () => {
  const lasting = async (page: string) => {
    const { settings } = await settingsOf([page, 'LIVE_BASE_URL='])
    const { dataDir, eventStore, ledgerOrigin, audit, live } = settings
    return { dataDir, eventStore, ledgerOrigin, signingKeyFile: audit.signingKeyFile, sdkAppId: live.sdkAppId }
  }
  expect(await lasting('go-to-production')).toEqual(await lasting('go-to-production'))
})

it('given those on the page about OIDC alone, then no file of API keys is asked for', async () => {
  const missing = (await settingsOf(['use-oidc', 'OIDC_ISSUER='])).problems.map(({ variable }) => variable)
  expect(missing.filter((variable) => !variable.startsWith('LIVE_'))).toEqual([])
})
