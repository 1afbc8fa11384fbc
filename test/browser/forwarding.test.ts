import { expect, it, onTestFinished } from 'vitest'
import { expectBlockedRooms, reportTransfer, skipMinutes } from '../support/steps/forwarding-steps.js'
import { startReceiver } from '../support/servers/receiver.js'
import { findProgramPath, withRequiredPrograms } from '../support/runner/required-programs.js'
import { createWorld } from '../support/service/world.js'
import { startBrowser } from './browser.js'
import { openConsole } from './console.js'

withRequiredPrograms(['chromium'], 'forwarding in the top bar', () => {
  it('says that forwarding is delayed until the backend has caught up', async () => {
    let status = 500
    const backend = await startReceiver(() => status)
    onTestFinished(backend.close)
    const world = await createWorld({ LIVE_CALLBACK_FORWARD_URL: backend.url, RECONCILE_RATE: '0' })
    onTestFinished(() => world.close())
    const browser = await startBrowser(findProgramPath('chromium')!)
    onTestFinished(() => browser.close())
    await reportTransfer(world, 'hall', 'ann')
    await expectBlockedRooms(world, 1)
    skipMinutes(3)

    const page = await openConsole(browser, world)

    const readIndicator = () => page.locator('.health-indicator').textContent()
    await expect.poll(readIndicator).toBe('Forwarding is delayed')
    status = 200
    skipMinutes(1)
    // Skipping time has put the clock ahead of the vendor's, which is the only problem that remains.
    await expect.poll(readIndicator).toBe('Action required')
    await expect.poll(() => page.locator('.verdict p').allTextContents()).toEqual([expect.stringContaining('the clock is')])
  })
})
