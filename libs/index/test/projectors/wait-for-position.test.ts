import { join } from 'node:path'
import { MessageChannel } from 'node:worker_threads'
import { expect, it, onTestFinished } from 'vitest'
import { serveProjectors, startProjectorThread } from '#index/projectors'
import { createLogGrowthSignal, followLog, type EventLog } from '#store'
import { openIndexWriter } from '../../src/index.js'
import { createTempDirectory, openTempStore } from '../support/open.js'
import { created, record, roomEvent } from '../support/room-events.js'
import { silentLogger } from '../../../../test/support/service/test-logger.js'

/** Wraps a log so that its subscribers see new events only after they are woken. */
const withManualWakeUp = (store: EventLog): EventLog => {
  const growth = createLogGrowthSignal()
  const read = async (after: bigint) => {
    const events = await Array.fromAsync(store.readAll({ after, prefixes: ['room-'] }))
    return { events, position: events.at(-1)?.position ?? after, caughtUp: true }
  }
  return { ...store, wakeFollowers: growth.notify, follow: ({ after, signal } = {}) => followLog({ read, growth, signal: signal! }, after) }
}

const openInThisThread = (store: EventLog, onStatusChange?: () => void) =>
  openIndexWriter({ store, file: join(createTempDirectory(), 'index.db'), onStatusChange })

const openOverMessagePort = async (store: EventLog) => {
  const { port1, port2 } = new MessageChannel()
  serveProjectors(port2, async (_log, notifyChanged) => ({
    store,
    projectors: { index: await openInThisThread(store, () => notifyChanged('index')) },
  }))
  const thread = { port: port1, ended: new Promise<undefined>(() => undefined), end: async () => port1.close() }
  const { getProjector, stop } = await startProjectorThread(() => thread, silentLogger)
  return { ...getProjector('index'), stop }
}

it.each([
  ['in this thread', openInThisThread],
  ['in another thread', openOverMessagePort],
])('reads new events as soon as waitFor is called if the projector runs %s', async (_, open) => {
  const store = await openTempStore()
  const projector = await open(withManualWakeUp(store))
  onTestFinished(() => projector.stop())
  await projector.start()
  for (const roomId of ['a', 'b']) {
    await record(store, roomId, roomEvent(created(roomId, 'anna'), 0))
    expect(await projector.waitFor(await store.head(), 120_000)).toBe(true)
  }
})
