import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { it, onTestFinished } from 'vitest'
import { StartupSettings } from '#platform/settings'
import { startService } from '../../apps/service/src/startup/start.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { buildTestSettings, writeKey } from '../support/service/test-settings.js'
import { openConsole, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'changed settings in the console', () => {
  const setup = setUpBrowserAndService()

  it('leads from the Health page to the settings that wait for a restart', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'room-ledger-console-settings-'))
    const envFile = join(directory, '.env')
    const { secret } = await writeKey(directory)
    const env = { ...buildTestSettings(directory), LOG_LEVEL: 'silent' }
    const service = await startService(env, { startupSettings: new StartupSettings(env, envFile) })
    onTestFinished(() => service.stop().finally(() => rmSync(directory, { recursive: true })))
    writeFileSync(envFile, 'RETENTION_DAYS=30\n')

    const page = await openConsole(setup.browser, { url: service.url, secret }, '/health')
    await page.getByRole('link', { name: 'this needs attention: Apply the changed settings' }).click()

    await page.getByText('RETENTION_DAYS changed after the service started. Restart the service').waitFor()
    await page.close()
  })
})
