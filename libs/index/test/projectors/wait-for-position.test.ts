import { join } from 'node:path'
import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { MessageChannel } from 'node:worker_threads'
import { expect, it, onTestFinished, vi } from 'vitest'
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

it.each([
  ['in this thread', openInThisThread],
  ['in another thread', openOverMessagePort],
])('applies the collected callbacks as soon as waitFor is called if the projector runs %s', async (_, open) => {
  const store = await openTempStore()
  const projector = await open(store)
  onTestFinished(() => projector.stop())
  await projector.start()
  await expect.poll(() => projector.status().caughtUp).toBe(true)
  const recordRooms = (from: number, length: number) =>
    Promise.all(Array.from({ length }, (_, index) => record(store, `r${from + index}`, roomEvent(created(`r${from + index}`, 'anna'), 0))))
  await recordRooms(0, 101)
  const head = await store.head()
  await expect.poll(() => projector.status().position).toBe(head)
  const busyUntil = performance.now()
  // From here on, no timer can release the events.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  const clock = vi.spyOn(performance, 'now').mockReturnValue(busyUntil + 4_000)
  onTestFinished(() => {
    vi.useRealTimers()
    clock.mockRestore()
  })
  const timerCount = vi.getTimerCount()
  await recordRooms(101, 1)
  while (vi.getTimerCount() === timerCount) {
    await yieldToEventLoop()
  }
  expect(projector.status().position).toBe(head)

  expect(await projector.waitFor(await store.head())).toBe(true)
})
