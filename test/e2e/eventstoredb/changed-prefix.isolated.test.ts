import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { startService } from '../../../apps/service/src/startup/start.js'
import { startDouble } from '../../double/index.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld, type World } from '../../support/service/world.js'

describe('a ledger that has moved to a prefix', () => {
  let world: World
  const prod = { EVENT_STORE_PREFIX: 'prod' }
  const run = (args: string[]) => createAuditSteps(world).run(args)
  const migrate = async (url: string, ...options: string[]) =>
    expect(await run(['migrate', '--from', world.store.url, '--to', url, ...options])).toMatchObject({ code: 0 })
  const expectRejected = async (env = {}) => {
    const starting = startService({
      ...buildTestSettings(world.directory, world.sandbox.url),
      ...world.store.env,
      LOG_LEVEL: 'fatal',
      ...env,
    })
    await expect(starting.then((service) => service.stop())).rejects.toThrow(/EVENT_STORE_PREFIX selects an outdated .* set it to prod/)
  }

  beforeAll(async () => {
    world = await createWorld({}, {}, 'eventstoredb')
    await sendCallbacks(world, buildCreateCallback('room', 'ann', Date.now() - 60_000))
    await world.restart(prod, async () => {
      await migrate(world.store.url, '--to-prefix', 'prod')
      await migrate(world.store.url, '--to-prefix', 'trial')
    })
    await world.api('post', '/v1/legal-holds').send({ roomId: 'room', reason: 'Dispute' }).expect(201)
  })
  afterAll(() => world.close())

  it('does not open an older copy, with or without its read models', () =>
    world.restart(prod, async () => {
      await expectRejected()
      await expectRejected({ EVENT_STORE_PREFIX: 'trial' })
      expect((await run(['doctor'])).stdout).toContain('set it to prod')
      await rm(join(world.directory, 'derived'), { recursive: true })
      await expectRejected()
    }))

  it('does not open an older copy on another server', async () => {
    const otherServer = await startDouble()
    onTestFinished(() => otherServer.close())
    await world.restart(prod, async () => {
      await migrate(otherServer.url, '--from-prefix', 'trial')
      await expectRejected({ EVENT_STORE_URL: otherServer.url })
    })
  })

  it('opens a complete copy under another prefix', async () => {
    await world.restart({ EVENT_STORE_PREFIX: 'next' }, () => migrate(world.store.url, '--from-prefix', 'prod', '--to-prefix', 'next'))

    expect((await world.api('get', '/v1/legal-holds')).body.items).toHaveLength(1)
  })
})
