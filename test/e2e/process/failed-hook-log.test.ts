import { expect, it, onTestFinished } from 'vitest'
import { serve, waitForUrl } from '../../support/programs/program.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { buildTestSettings } from '../../support/service/test-settings.js'

it('names the backend as the cause in the log line of a gift that times out', async () => {
  const { world } = await startRestorableWorld()
  const backend = await startReceiver(() => new Promise(() => undefined))
  onTestFinished(backend.close)
  const settings = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, LOG_LEVEL: 'info' }

  await world.restart({}, async () => {
    const program = serve(world.directory, { ...settings, LIVE_CALLBACK_FORWARD_URL: `${backend.url}?key=hidden` })
    onTestFinished(() => program.kill('SIGKILL'))
    const url = await waitForUrl(program)
    const query = buildSignedQuery({ CallbackCommand: 'Live.CallbackBeforeSendGift' })
    await fetch(`${url}/callbacks/live?${query}`, { method: 'POST', body: '{}' })
    program.kill('SIGTERM')
    await program.ended

    expect(program.stdout()).toMatch(/"statusCode":504.*LIVE_CALLBACK_FORWARD_URL did not respond within 1\.9 s/)
    expect(program.output()).not.toContain('hidden')
  })
})
