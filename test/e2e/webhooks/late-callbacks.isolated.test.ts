import { expect, it } from 'vitest'
import { signCallback } from '#live-engine'
import { startService } from '../../../apps/service/src/startup/start.js'
import { reportTransfer, skipMinutes } from '../../support/steps/forwarding-steps.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { startTcpProxy } from '../../support/faults/tcp-proxy.js'
import { buildTestSettings, token } from '../../support/service/test-settings.js'

const respondWith = (json: object) => ({ status: 200, body: JSON.stringify(json) })
const backendKinds = [
  { rejection: 401 },
  { rejection: respondWith({ ActionStatus: 'OK', ErrorCode: 1 }) },
  { rejection: respondWith({ code: 401 }) },
  { success: respondWith({ ActionStatus: 'FAIL' }) },
]
/** More than the 100 failed signatures a minute that another ledger tolerates. */
const owners = Array.from({ length: 110 }, (_, index) => `host${index}`)

const hasCurrentSignature = (url: string): boolean => {
  const query = new URLSearchParams(url.split('?')[1])
  const time = Number(query.get('RequestTime'))
  return query.get('Sign') === signCallback(token, time) && Math.abs(Date.now() - time * 1000) <= 60_000
}

it.each(['store', 'inbox'])('lets every kind of backend handle each callback from the %s once after five minutes', async (source) => {
  const otherLedger = await startRestorableWorld('sqlite')
  const { world } = await startRestorableWorld()
  await using cleanup = new AsyncDisposableStack()
  const backends = await Array.fromAsync(backendKinds, async ({ rejection, success = 200 }) => {
    const handledOwners = []
    const { url, close } = await startReceiver((request) => {
      if (rejection && !hasCurrentSignature(request.url)) {
        return rejection
      }
      handledOwners.push(JSON.parse(request.body).CurrentOwner_Account)
      return success
    })
    cleanup.defer(close)
    return { url, handledOwners }
  })
  const proxies = await Array.fromAsync([...backends, otherLedger.world], async ({ url }) =>
    cleanup.adopt(await startTcpProxy(() => url), (proxy) => proxy.close()),
  )
  const settings = { LIVE_CALLBACK_FORWARD_URL: proxies.map(({ url }) => `${url}/callbacks/live`).join() }
  const expectRecovery = async (service) => {
    proxies.forEach((proxy) => proxy.setBlocked(true))
    for (const owner of owners) {
      await reportTransfer(service, 'hall', owner)
    }
    skipMinutes(5)
    // A request that was signed before the clock skipped may still be connecting. Keep each proxy blocked until it has refused one more.
    const counts = proxies.map((proxy) => proxy.connectionCount())
    await expect.poll(() => proxies.every((proxy, index) => proxy.connectionCount() > counts[index])).toBe(true)
    proxies.forEach((proxy) => proxy.setBlocked(false))
    await expect.poll(() => backends.map(({ handledOwners }) => handledOwners)).toEqual(backends.map(() => owners))
    await expect.poll(async () => (await otherLedger.get('/v1/rooms/hall/history?limit=500')).items).toHaveLength(owners.length)
  }

  await world.restart(settings)
  if (source === 'store') {
    await expectRecovery(world)
  } else {
    await world.restart(settings, async () => {
      const env = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, ...settings, LOG_LEVEL: 'fatal' }
      const standby = await startService(env, { inboxOnly: true })
      await expectRecovery(standby).finally(() => standby.stop())
    })
  }

  await reportTransfer(world, 'hall', 'last')
  await expect.poll(() => backends.map(({ handledOwners }) => handledOwners)).toEqual(backends.map(() => [...owners, 'last']))
})
