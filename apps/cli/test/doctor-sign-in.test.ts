import { tmpdir } from 'node:os'
import { expect, it, onTestFinished } from 'vitest'
import { buildProductionChecklist, loadSettings } from '#platform/settings'
import { oidcClientEnv, startIssuer } from '../../../libs/platform/test/support/issuer.js'
import { buildTestSettings } from '../../../test/support/service/test-settings.js'
import { checkIssuer } from '../src/doctor/check-issuer.js'

const load = (env: Record<string, string>) =>
  loadSettings({
    ...buildTestSettings(tmpdir(), 'http://127.0.0.1'),
    OIDC_ISSUER: 'https://issuer.invalid',
    OIDC_AUDIENCE: 'ledger',
    ...env,
  })

it.each([
  [true, { ...oidcClientEnv, OIDC_PERMISSIONS_CLAIM: 'scope' }],
  [true, { ...oidcClientEnv, OIDC_PERMISSIONS_CLAIM: 'scp', OIDC_SCOPE: 'profile api://ledger/admin' }],
  [false, { ...oidcClientEnv, OIDC_PERMISSIONS_CLAIM: 'scope', OIDC_SCOPE: 'rooms:read' }],
  [false, oidcClientEnv],
  [false, { ...oidcClientEnv, OIDC_PERMISSIONS_CLAIM: 'roles' }],
  [false, {}],
])('warns that everyone may be an admin: %s for %j', (warns, env) => {
  expect(buildProductionChecklist(load(env)).some(({ detail }) => detail?.includes('OIDC_PERMISSIONS_CLAIM'))).toBe(warns)
})

it('names OIDC_PERMISSIONS_CLAIM if it is not set', async () => {
  const issuer = await startIssuer()
  onTestFinished(() => issuer.close())
  const findings = await checkIssuer(load({ OIDC_ISSUER: issuer.url }))
  expect(findings).toMatchObject([{ verdict: 'ok' }, { verdict: 'note', message: expect.stringContaining('OIDC_PERMISSIONS_CLAIM') }])
})

it('reports an issuer that is misspelled or down', async () => {
  const issuer = await startIssuer()
  onTestFinished(() => issuer.close())
  const check = (url: string) => checkIssuer(load({ OIDC_ISSUER: url, OIDC_PERMISSIONS_CLAIM: 'roles' }))
  expect(await check(issuer.url)).toMatchObject([{ verdict: 'ok' }])
  expect(await check(`${issuer.url}/`)).toMatchObject([{ verdict: 'fix', message: expect.stringContaining('a different issuer') }])
  issuer.state.isUnavailable = true
  expect(await check(issuer.url)).toMatchObject([{ verdict: 'fix', message: expect.stringContaining('status 503') }])
})
