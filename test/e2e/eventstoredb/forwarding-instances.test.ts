import { it } from 'vitest'
import { startDocumentedReceiver } from '../../support/servers/documented-receiver.js'
import { expectBlockedRooms, expectTransfers, reportTransfer, skipMinutes } from '../../support/steps/forwarding-steps.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { token } from '../../support/service/test-settings.js'
import { startTwoInstances } from '../../support/service/two-instances.js'

it.each([
  ['the same URL', '/callbacks', false],
  ['a corrected URL', '/callback', false],
  ['a corrected URL, which one instance starts without at first', '/callback', true],
])("catches the manual's receiver up after a rolling restart with %s", async (_, path, startsWithOldUrl) => {
  const port = await findFreePort()
  const oldSettings = { LIVE_CALLBACK_FORWARD_URL: `http://127.0.0.1:${port}${path}` }
  const { world, second, settings } = await startTwoInstances(oldSettings)
  await reportTransfer(world, 'hall', 'ann')
  await reportTransfer(second, 'stage', 'ben')
  await expectBlockedRooms(world, 2)

  settings['LIVE_CALLBACK_FORWARD_URL'] = `http://127.0.0.1:${port}/callbacks`
  await world.restart({}, () => reportTransfer(second, 'hall', 'ben'))
  await reportTransfer(second, 'hall', 'cy')
  for (const env of startsWithOldUrl ? [oldSettings, {}] : [{}]) {
    await second.stop()
    await second.start(env)
  }
  await reportTransfer(second, 'stage', 'cy')
  if (startsWithOldUrl) {
    // The first instance must continue, although its URL may have been registered again since it started.
    await second.stop()
  }
  skipMinutes(5)

  await expectTransfers(await startDocumentedReceiver(port, token), { hall: ['ann', 'ben', 'cy'], stage: ['ben', 'cy'] })
})
