import { expect, it } from 'vitest'
import { startRequestHook } from '../../support/servers/request-hook.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'

it('finishes an erasure although the sandbox never responds to it', async () => {
  const { world, recordOldBroadcast, erase, listRoomIds } = await startRestorableWorld(undefined, { SANDBOX: 'allow' })
  let unansweredCount = 0
  using hook = await startRequestHook(world.sandbox.url, async ({ pathname }) => {
    if (pathname.startsWith('/_sandbox/accounts/')) {
      unansweredCount += 1
      await new Promise(() => undefined)
    }
  })
  await world.restart({ LIVE_BASE_URL: hook.url })
  await recordOldBroadcast('live_annabelle', 'annabelle')

  await erase('annabelle')

  expect(unansweredCount).toBe(1)
  expect(await listRoomIds()).toEqual(['live_erased:1'])
})
