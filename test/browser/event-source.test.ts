import type { Request } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { roomEventTypes } from '#room'
import { readCodeBlock } from '../support/programs/documented-programs.js'
import { startTcpProxy, type TcpProxy } from '../support/faults/tcp-proxy.js'
import { withRequiredPrograms, findProgramPath } from '../support/runner/required-programs.js'
import { createWorld, eventually, type World } from '../support/service/world.js'
import { startBrowser, type TestBrowser } from './browser.js'
import { openEventSource, openEventSourceAndReadFirstChunk, readEventSourceState } from './event-source-client.js'

const readExample = () => readCodeBlock('docs/how-to/consume-the-feed.md', 'new EventSource')

it('uses existing event types in the documented EventSource example', async () => {
  const types = (await readExample()).match(/(?<=room-ledger\.)\w+/g)
  expect(roomEventTypes).toEqual(expect.arrayContaining(types))
})

withRequiredPrograms(['chromium'], "the feed in a browser's EventSource", () => {
  describe('the feed in a cross-origin EventSource', () => {
    let browser: TestBrowser
    let world: World
    let proxy: TcpProxy
    beforeAll(async () => {
      browser = await startBrowser(findProgramPath('chromium')!)
      world = await createWorld({ CORS_ORIGINS: browser.origin, EVENTS_KEY_IN_QUERY: 'allow' })
      proxy = await startTcpProxy(() => world.url)
    })
    afterAll(async () => {
      await browser.close()
      await proxy.close()
      await world.close()
    })

    let writtenCount = 0
    const writeEvents = async (count: number): Promise<void> => {
      for (const end = writtenCount + count; writtenCount < end; writtenCount += 1) {
        const RoomInfo = { RoomId: `in-a-browser-${writtenCount % 2}`, RoomName: `Name ${writtenCount}` }
        const body = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', RoomInfo, EventTime: 1_774_546_156_000 + writtenCount }
        await world.callback(body).expect(200)
      }
    }
    const readStoredEventIds = async () => (await world.store.events('room-')).map(({ id }) => id)
    const buildStreamUrl = (after: string) => `${proxy.url}/v1/events/stream?after=${after}&access_token=${world.secret}`

    it('authenticates with an API key in the query string and receives every event exactly once across reconnects', async () => {
      await writeEvents(5)
      const page = await browser.open()
      const requests: Request[] = []
      // An attempt can fail during the restart before its headers are sent.
      page.on('response', (response) => void requests.push(response.request()))
      await openEventSource(page, buildStreamUrl('start'))
      const expectAllReceived = async () => {
        const storedIds = await readStoredEventIds()
        await eventually(
          () => readEventSourceState(page),
          ({ ids }) => ids.length >= storedIds.length,
        )
        expect((await readEventSourceState(page)).ids).toEqual(storedIds)
      }
      await expectAllReceived()
      await writeEvents(5)
      await expectAllReceived()

      proxy.resetConnections()
      await writeEvents(5)
      await expectAllReceived()

      await world.restart()
      await writeEvents(5)
      await expectAllReceived()
      expect((await readEventSourceState(page)).errors).toBeGreaterThanOrEqual(2)
      const lastEventIds = await Promise.all(requests.slice(1).map((request) => request.headerValue('last-event-id')))
      expect(lastEventIds.length).toBeGreaterThanOrEqual(2)
      expect(lastEventIds).not.toContain(null)
      await page.close()
    })

    it('misses no events when a stream that starts from "now" disconnects before its first event', async () => {
      const page = await browser.open()
      await openEventSourceAndReadFirstChunk(page, buildStreamUrl('now'))
      expect(await readEventSourceState(page)).toEqual({ ids: [], errors: 0, state: 1 })
      const before = await readStoredEventIds()
      proxy.resetConnections()
      await writeEvents(5)
      const missedIds = (await readStoredEventIds()).slice(before.length)
      await eventually(
        () => readEventSourceState(page),
        ({ ids }) => ids.length >= missedIds.length,
      )
      expect((await readEventSourceState(page)).ids).toEqual(missedIds)
      await page.close()
    })

    it('delivers an owner change to the documented EventSource example, although a proxy returned 502 before its first event', async () => {
      const page = await browser.open()
      const lines: string[] = []
      page.on('console', (message) => message.type() === 'log' && lines.push(message.text()))
      const isStream = (url: URL | string) => String(url).includes('/v1/events/stream')
      const headers = { 'Access-Control-Allow-Origin': browser.origin }
      await page.route(isStream, (route) => route.fulfill({ status: 502, headers }))
      const streamResponse = page.waitForResponse((response) => isStream(response.url()))
      await page.evaluate(`{ const [url, key] = ${JSON.stringify([proxy.url, world.secret])}; ${await readExample()} }`)
      expect((await streamResponse).status()).toBe(502)
      await eventually(() => lines.length)
      const body = {
        CallbackCommand: 'Live.CallbackAfterChangeOwner',
        RoomId: 'in-a-browser-0',
        CurrentOwner_Account: 'ben',
        OriginalOwner_Account: 'anna',
        EventTime: 1_774_546_156_000 + writtenCount,
      }
      await world.callback(body).expect(200)
      await page.unroute(isStream)
      await page.waitForResponse((response) => isStream(response.url()) && response.ok())
      await expect.poll(() => lines.at(-1)).toContain('in-a-browser-0 belongs to ben')
      await page.close()
    })

    it('rejects an API key in the query string unless EVENTS_KEY_IN_QUERY allows it', async () => {
      await world.restart({ EVENTS_KEY_IN_QUERY: '' })
      const page = await browser.open()
      await openEventSource(page, buildStreamUrl('start'))
      await eventually(
        () => readEventSourceState(page),
        ({ errors }) => errors > 0,
      )
      await writeEvents(1)
      expect(await readEventSourceState(page)).toEqual({ ids: [], errors: 1, state: 2 })
      await page.close()
    })
  })
})
