import { setTimeout as delay } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { createSeededRandom } from '../../double/seeded-random.js'
import { eventually } from '../../support/runner/eventually.js'
import { createApiCaller } from '../../support/service/test-settings.js'
import { openTestStore, readStoreEvents } from '../../support/service/test-store.js'
import { findFeedDifferences } from '../checks/feed-differences.js'
import { findLoggedErrors } from '../checks/logged-errors.js'
import { verifyRun } from '../checks/verify-run.js'
import { createChaosClients } from '../harness/clients.js'
import { createChaosEnvironment } from '../harness/environment.js'
import { subscribe } from '../harness/feed-readers.js'
import { runLoad } from '../harness/load.js'
import { spawnInstance, type ServiceInstance } from '../harness/service-instance.js'
import { seed, sized } from '../harness/size.js'
import { startWebhookReceiver } from '../harness/webhook-receivers.js'

/** A checkout of the last release in which `npm ci` has run. */
const lastRelease = process.env['TEST_LAST_RELEASE']
const actionsPerStage = sized({ sample: 100, full: 2_000 })
/** The load continues while an instance starts. Without a pause between actions, it would take the CPU time that the start needs. */
const pauseMs = sized({ sample: 800, full: 200 })

it.runIf(lastRelease)(
  `loses and doubles nothing when two instances of TEST_LAST_RELEASE are upgraded and rolled back (CHAOS_SEED=${seed})`,
  async () => {
    const environment = await createChaosEnvironment()
    const store = await openTestStore(environment.directory)
    const receiver = await startWebhookReceiver('none', createSeededRandom(seed))
    const call = (method: string, path: string, body?: object) =>
      createApiCaller(environment.secret)(environment.nextInstanceUrl() + path, method, body)
    const webhookPath = `/v1/webhooks/${environment.runId}`
    const started: ServiceInstance[] = []
    onTestFinished(async () => {
      // Later tests may reuse a real server.
      await call('DELETE', webhookPath).catch(() => undefined)
      await Promise.all(started.map((instance) => instance.kill()))
      await Promise.all([receiver.close(), environment.close(), store.close()])
    })
    /** Replaces the instance of that name, if one is running. Without a release, it starts this checkout. */
    const deploy = async (name: string, release?: string): Promise<void> => {
      const previous = started.findLast((instance) => instance.name === name)
      expect((await previous?.stop())?.code ?? 0).toBe(0)
      const instance = await spawnInstance(environment, name, store.url, { DELIVERY_ALLOW: '127.0.0.1' }, release)
      started.push(instance)
      await eventually(async () => (await fetch(`${instance.url}/health/ready`)).ok)
    }
    await deploy('one', lastRelease)
    await deploy('two', lastRelease)
    receiver.setSecret((await call('PUT', webhookPath, { url: receiver.url, from: 'now', batch: 20 })).body.secret)
    const after = (await call('GET', '/v1/events?after=now')).body.cursor
    const subscriber = subscribe({ service: environment.nextInstanceUrl, secret: environment.secret, query: { after } })
    onTestFinished(() => subscriber.stop())

    const clients = createChaosClients(environment)
    let actionCount = 0
    let isDone = false
    const beforeAction = async (count: number): Promise<boolean> => {
      actionCount = count
      await delay(pauseMs)
      return !isDone
    }
    const load = runLoad(environment, clients, { seed, actions: Infinity, roomReuseFraction: 0.3, beforeAction })
    const waitForActions = (): Promise<unknown> => {
      const target = actionCount + actionsPerStage
      return eventually(() => actionCount >= target)
    }
    try {
      for (const release of [undefined, lastRelease]) {
        for (const name of ['one', 'two']) {
          await waitForActions()
          await deploy(name, release)
        }
      }
      await waitForActions()
    } finally {
      isDone = true
    }

    const { violations, figures } = await verifyRun(environment, clients, await load, { eventStoreUrl: store.url })
    console.log(`rolling upgrade, CHAOS_SEED=${seed}:`, figures)
    expect(violations).toEqual([])
    const ledger = await readStoreEvents(store.url, `room-${environment.runId}`)
    await expect.poll(() => findFeedDifferences('the subscriber', subscriber.received, ledger)).toEqual([])
    await expect.poll(() => receiver.rooms).toEqual(new Map(ledger.map(({ stream, revision }) => [stream.slice('room-'.length), revision])))
    expect([...receiver.violations, ...started.flatMap(({ program }) => findLoggedErrors(program.output()))]).toEqual([])
  },
)
