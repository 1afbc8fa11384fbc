import type { Request } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { roomEventTypes } from '#room'
import { codeOf } from '../support/how-to.js'
import { startTcpProxy, type TcpProxy } from '../support/tcp-proxy.js'
import { needing, pathOf } from '../support/needing.js'
import { createWorld, eventually, type World } from '../support/world.js'
import { startBrowser, type TestBrowser } from './browser.js'
import { openEventSource, readEventSourceState } from './event-source-client.js'

const snippet = () => codeOf('docs/how-to/consume-the-feed.md', 'new EventSource')

it('uses an existing event type in the documented EventSource example', async () => {
  const [, type] = /room-ledger\.(\w+)/.exec(await snippet()) ?? []
  expect(roomEventTypes).toContain(type)
})

needing(['chromium'], "the feed in a browser's EventSource", () => {
  describe('the feed in a cross-origin EventSource', () => {
    let browser: TestBrowser
    let world: World
    let line: TcpProxy
    beforeAll(async () => {
      browser = await startBrowser(pathOf('chromium')!)
      world = await createWorld({ CORS_ORIGINS: browser.origin, EVENTS_KEY_IN_QUERY: 'allow' })
      line = await startTcpProxy(() => world.url)
    })
    afterAll(async () => {
      await browser.close()
      await line.close()
      await world.close()
    })

    let written = 0
    const write = async (count: number): Promise<void> => {
      for (const end = written + count; written < end; written += 1) {
        const RoomInfo = { RoomId: `in-a-browser-${written % 2}`, RoomName: `Name ${written}` }
        const body = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', RoomInfo, EventTime: 1_774_546_156_000 + written }
        await world.callback(body).expect(200)
      }
    }
    const storedEventIds = async () => (await world.store.events('room-')).map(({ id }) => id)
    const streamUrl = (after: string) => `${line.url}/v1/events/stream?after=${after}&access_token=${world.secret}`

    it('authenticates with an API key in the query string and receives every event exactly once across reconnects', async () => {
      await write(5)
      const page = await browser.open()
      const requests: Request[] = []
      page.on('request', (request) => void requests.push(request))
      await openEventSource(page, streamUrl('start'))
      const expectAllReceived = async () => {
        const all = await storedEventIds()
        await eventually(
          () => readEventSourceState(page),
          ({ ids }) => ids.length >= all.length,
        )
        expect((await readEventSourceState(page)).ids).toEqual(all)
      }
      await expectAllReceived()
      await write(5)
      await expectAllReceived()

      line.cut()
      await write(5)
      await expectAllReceived()

      await world.restart()
      await write(5)
      await expectAllReceived()
      expect((await readEventSourceState(page)).errors).toBeGreaterThanOrEqual(2)
      const resumed = await Promise.all(requests.slice(1).map((request) => request.headerValue('last-event-id')))
      expect(resumed.length).toBeGreaterThanOrEqual(2)
      expect(resumed).not.toContain(null)
      await page.close()
    })

    it('misses no events when a stream that starts from "now" disconnects before its first event', async () => {
      const page = await browser.open()
      await openEventSource(page, streamUrl('now'))
      await eventually(
        () => readEventSourceState(page),
        ({ state }) => state === 1,
      )
      const before = await storedEventIds()
      line.cut()
      await write(5)
      const missed = (await storedEventIds()).slice(before.length)
      await eventually(
        () => readEventSourceState(page),
        ({ ids }) => ids.length >= missed.length,
      )
      expect((await readEventSourceState(page)).ids).toEqual(missed)
      await page.close()
    })

    it('delivers an owner change to the documented EventSource example', async () => {
      const page = await browser.open()
      const logged: unknown[] = []
      page.on(
        'console',
        (message) =>
          void message
            .args()[0]
            ?.jsonValue()
            .then((value) => logged.push(value)),
      )
      const opened = page.waitForResponse((response) => response.url().includes('/v1/events/stream'))
      await page.evaluate(`{ const [url, key] = ${JSON.stringify([line.url, world.secret])}; ${await snippet()} }`)
      expect((await opened).status()).toBe(200)
      const body = {
        CallbackCommand: 'Live.CallbackAfterChangeOwner',
        RoomId: 'in-a-browser-0',
        CurrentOwner_Account: 'ben',
        OriginalOwner_Account: 'anna',
        EventTime: 1_774_546_156_000 + written,
      }
      await world.callback(body).expect(200)
      await eventually(() => logged.length)
      expect(logged).toMatchObject([{ type: 'room-ledger.OwnerChanged', subject: 'in-a-browser-0', data: { to: 'ben' } }])
      await page.close()
    })

    it('rejects an API key in the query string unless EVENTS_KEY_IN_QUERY allows it', async () => {
      await world.restart({ EVENTS_KEY_IN_QUERY: '' })
      const page = await browser.open()
      await openEventSource(page, streamUrl('start'))
      await eventually(
        () => readEventSourceState(page),
        ({ errors }) => errors > 0,
      )
      await write(1)
      expect(await readEventSourceState(page)).toEqual({ ids: [], errors: 1, state: 2 })
      await page.close()
    })
  })
})
