import type { Page } from 'playwright-core'
import { roomEventTypes } from '#room'

export interface EventSourceState {
  readonly ids: readonly string[]
  readonly errors: number
  /** EventSource's own: 0 connecting, 1 open, 2 given up. */
  readonly state: number
}

/** What stands in the page: the browser's own EventSource, and a list of what it has heard. */
export const openEventSource = (page: Page, url: string): Promise<void> =>
  page.evaluate(
    ([address, names]) => {
      const source = new EventSource(address)
      const heard = { source, ids: [] as string[], errors: 0 }
      Object.assign(globalThis, { heard })
      for (const name of names) {
        source.addEventListener(name, (event) => heard.ids.push(JSON.parse(String((event as MessageEvent).data)).id))
      }
      source.addEventListener('error', () => (heard.errors += 1))
    },
    [url, roomEventTypes.map((type) => `room-ledger.${type}`)] as const,
  )

/** What it has heard so far. */
export const readEventSourceState = (page: Page): Promise<EventSourceState> =>
  page.evaluate(() => {
    const { heard } = globalThis as unknown as { heard: { source: EventSource; ids: string[]; errors: number } }
    return { ids: heard.ids, errors: heard.errors, state: heard.source.readyState }
  })
