import type { Schemas } from './client.js'
import { createEventStream } from './event-stream.js'

// This shared worker keeps one event stream for all console tabs. Over plain HTTP, browsers allow only six connections per host
// across all tabs.

/** The message that a tab sends to subscribe to the stream. */
export interface SubscribeMessage {
  readonly url: string
  readonly filter: string
}
/** The message that the worker sends to a tab: an event, or null when the stream opens. */
export type StreamMessage = Schemas['CloudEvent'] | null

const subscribe = createEventStream()

addEventListener('connect', (event) => {
  const port = (event as MessageEvent).ports[0]!
  const post = (message: StreamMessage): void => port.postMessage(message)
  let unsubscribe: (() => void) | undefined
  // An empty message unsubscribes the tab. Browsers that support the `close` event also fire it when a tab is closed.
  port.addEventListener('message', ({ data }: MessageEvent<SubscribeMessage | undefined>) => {
    unsubscribe?.()
    unsubscribe = data && subscribe(data.url, { filter: data.filter, onEvent: post, onOpen: () => post(null) })
  })
  port.addEventListener('close', () => unsubscribe?.())
  port.start()
})
