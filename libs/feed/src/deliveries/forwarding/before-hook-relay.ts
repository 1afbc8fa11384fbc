import { request, type Dispatcher } from 'undici'
import { withTimeout } from '#async'
import { createDispatcher, type ProxySettings } from '#outbound'
import type { ForwardedCallback } from './callback-source.js'
import { getForwardingTargetName, appendQueryString } from './forward-target.js'
import type { ForwardResult } from './best-effort-forwarder.js'

/** The vendor waits 2 s for our response. The timeout covers connecting, sending, and reading the whole response. */
const timeoutMs = 1_900
const maxResponseBytes = 1024 * 1024
/** The connection limit per target. It is high so that requests do not time out while waiting for a free connection. */
const maxConnections = 2_000
/** The response headers that are passed back to the vendor, which needs them to decode the body. */
const relayedHeaders = ['content-type', 'content-encoding']

export interface HookResponse {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly body: Buffer
}

/**
 * The target's response, or the reason why there is none. `unreachable` includes broken connections and invalid or oversized responses.
 */
export type RelayResult = HookResponse | 'unreachable' | 'timeout'

interface Target {
  readonly url: string
  readonly name: string
  readonly agent: Dispatcher
}

/**
 * Relays the vendor's approval requests ("before-hooks") to every forwarding target. It never retries, because a target may charge the
 * user when it approves an action, such as sending a gift.
 */
export class BeforeHookRelay {
  private readonly targets: readonly Target[]
  private readonly inFlight = new Set<Promise<RelayResult>>()

  constructor(
    urls: readonly string[],
    private readonly onAttempt?: (target: string, result: ForwardResult) => void,
    proxy?: ProxySettings,
  ) {
    // Each target gets its own connection pool, so that an unresponsive target or other queued callbacks cannot delay an approval request.
    this.targets = [...new Set(urls)].map((url) => ({
      url,
      name: getForwardingTargetName(url),
      agent: createDispatcher(proxy, { pool: { connections: maxConnections } }),
    }))
  }

  /** Returns the first target's result without waiting for the other targets, or undefined if there are no targets. */
  async send(hook: ForwardedCallback): Promise<RelayResult | undefined> {
    const results = this.targets.map((target) => {
      const result = this.sendTo(target, hook).finally(() => this.inFlight.delete(result))
      this.inFlight.add(result)
      return result
    })
    return results[0]
  }

  /** Waits for in-flight requests to finish, then closes the connections. */
  async close(): Promise<void> {
    await Promise.all(this.inFlight)
    await Promise.all(this.targets.map(({ agent }) => agent.destroy()))
  }

  private async sendTo(target: Target, hook: ForwardedCallback): Promise<RelayResult> {
    const abort = new AbortController()
    const response = post(target, hook, abort.signal).catch(() => 'unreachable' as const)
    // undici does not reject an aborted request that is still connecting, so the signal alone cannot enforce the timeout.
    const result = await withTimeout(timeoutMs, () => response, { fallback: 'timeout' })
    if (result === 'timeout') {
      abort.abort()
    }

    const isAccepted = typeof result === 'object' && result.status < 300
    this.onAttempt?.(target.name, isAccepted ? 'taken' : 'lost')
    return result
  }
}

const post = async ({ url, agent }: Target, { query, headers, body }: ForwardedCallback, signal: AbortSignal): Promise<HookResponse> => {
  // Each hook gets a new connection. A target can close an idle one just as a hook is sent, and the hook could not be retried.
  const response = await request(appendQueryString(url, query), { dispatcher: agent, method: 'POST', headers, body, signal, reset: true })
  const responseBody = await readBody(response.body)
  if (response.statusCode > 599) {
    throw new Error(`${response.statusCode} is not a valid HTTP status.`)
  }
  const responseHeaders: Record<string, string> = { 'content-type': 'application/json' }
  for (const name of relayedHeaders) {
    const [value] = [response.headers[name]].flat()
    if (value) {
      responseHeaders[name] = value
    }
  }
  return { status: response.statusCode, headers: responseHeaders, body: responseBody }
}

const readBody = async (stream: AsyncIterable<Buffer>): Promise<Buffer> => {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of stream) {
    size += chunk.length
    if (size > maxResponseBytes) {
      throw new Error(`The response is larger than ${maxResponseBytes} bytes.`)
    }
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}
