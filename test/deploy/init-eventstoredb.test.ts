import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { withEnvFile } from '#platform/settings'
import { callProgram } from '../support/programs/call-program.js'
import { serve, waitForUrl } from '../support/programs/program.js'
import { createApiCaller } from '../support/service/test-settings.js'
import { openTestStore } from '../support/service/test-store.js'
import { closedAddress } from '../support/faults/unreachable.js'
import { resolveCompose } from './support/compose.js'

it('runs two instances on EventStoreDB with the files of init and the settings of the production Compose file', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-init-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const store = await openTestStore(directory, 'eventstoredb')
  onTestFinished(store.close)
  const url = `https://${closedAddress}`
  const flags = ['--url', url, '--vendor', url, '--app-id', '1600012345', '--admin-account', 'ledger', '--sink', 'checkpoints']
  const answers = {
    LIVE_SECRET_KEY: 'the key of a vendor that is down',
    EVENT_STORE_URL: store.url,
    EVENT_STORE_PREFIX: `init${Date.now()}`,
  }
  const init = await callProgram(['init', '--compose', ...flags], answers, directory)
  expect(init).toMatchObject({ code: 0 })

  const variables = withEnvFile({}, join(directory, '.env'))
  const { environment, mounts } = resolveCompose([], 'docker-compose.production.yml', variables).services['service']!
  const secrets = join(directory, 'secrets')
  expect(mounts).toContainEqual(expect.objectContaining({ source: secrets, target: secrets, readOnly: true }))
  const instances = ['first', 'second'].map((volume) =>
    serve(directory, { ...variables, ...environment, HOST: '127.0.0.1', PORT: '0', DATA_DIR: volume, API_KEYS_FILE: 'keys.json' }),
  )
  onTestFinished(async () => {
    instances.forEach((instance) => instance.kill('SIGKILL'))
    await Promise.all(instances.map(({ ended }) => ended))
  })

  const callApi = createApiCaller(init.stdout.trim())
  const urls = await Promise.all(instances.map(waitForUrl))
  for (const instanceUrl of urls) {
    await expect.poll(() => callApi(`${instanceUrl}/v1/audit/public-keys`, 'GET')).toMatchObject({ body: { items: [{}] } })
  }
  const [first, second] = await Promise.all(urls.map((instanceUrl) => callApi(`${instanceUrl}/v1/events/status`, 'GET')))
  expect(second).toMatchObject({ status: 200, body: { ledgerId: first.body.ledgerId } })
})
