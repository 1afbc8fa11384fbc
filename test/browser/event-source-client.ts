import type { Page } from 'playwright-core'
import { roomEventTypes } from '#room'
import { eventually } from '../support/runner/eventually.js'

export interface EventSourceState {
  readonly ids: readonly string[]
  readonly errors: number
  /** The `readyState` of the EventSource: 0 is connecting, 1 is open, and 2 is closed. */
  readonly state: number
}

/** Opens a native EventSource in the page, and records the IDs of its events and the number of errors. */
export const openEventSource = (page: Page, url: string): Promise<void> =>
  page.evaluate(
    ([streamUrl, names]) => {
      const source = new EventSource(streamUrl)
      const recording = { source, ids: [] as string[], errors: 0 }
      Object.assign(globalThis, { recording })
      for (const name of names) {
        source.addEventListener(name, (event) => recording.ids.push(JSON.parse(String((event as MessageEvent).data)).id))
      }
      source.addEventListener('error', () => (recording.errors += 1))
    },
    [url, roomEventTypes.map((type) => `room-ledger.${type}`)] as const,
  )

/** Returns what the page's EventSource has recorded so far. */
export const readEventSourceState = (page: Page): Promise<EventSourceState> =>
  page.evaluate(() => {
    const { recording } = globalThis as unknown as { recording: { source: EventSource; ids: string[]; errors: number } }
    return { ids: recording.ids, errors: recording.errors, state: recording.source.readyState }
  })

/**
 * Opens an EventSource, and resolves when the page has read the first bytes of the response's body. The `open` event is too early for a
 * test that resets the connection: it fires on the headers, and Chromium discards the unread part of a body after a network error.
 */
export const openEventSourceAndReadFirstChunk = async (page: Page, url: string): Promise<void> => {
  const devTools = await page.context().newCDPSession(page)
  const streamRequestIds = new Set<string>()
  let receivedBytes = 0
  devTools.on('Network.requestWillBeSent', ({ requestId, request }) => {
    if (request.url === url) {
      streamRequestIds.add(requestId)
    }
  })
  devTools.on('Network.dataReceived', ({ requestId, dataLength }) => {
    if (streamRequestIds.has(requestId)) {
      receivedBytes += dataLength
    }
  })
  await devTools.send('Network.enable')
  await openEventSource(page, url)
  await eventually(() => receivedBytes > 0)
}
