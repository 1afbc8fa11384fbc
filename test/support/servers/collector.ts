import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'

export interface SentSpan {
  readonly name: string
  readonly traceId: string
  readonly spanId: string
  readonly parentSpanId?: string
  readonly attributes: readonly { readonly key: string; readonly value: Readonly<Record<string, unknown>> }[]
  readonly links?: readonly { readonly traceId: string; readonly spanId: string }[]
}

/** Starts a fake OpenTelemetry collector that accepts traces as OTLP JSON over HTTP. */
export const openCollector = async () => {
  const spans: SentSpan[] = []
  const bodies: string[] = []
  let status: number | 'never' = 200
  const server = createServer(async (request, response) => {
    const body = (await json(request)) as { resourceSpans: { scopeSpans: { spans: SentSpan[] }[] }[] }
    bodies.push(JSON.stringify(body))
    if (status === 200) {
      spans.push(...body.resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap((scope) => scope.spans)))
    }
    if (status !== 'never') {
      response.writeHead(status, { 'Content-Type': 'application/json' }).end('{}')
    }
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    /** Returns the spans that the collector has accepted. */
    spans: (): readonly SentSpan[] => spans,
    /** Returns the JSON body of every request, one per line. */
    text: (): string => bodies.join('\n'),
    /** Returns the number of batches received. */
    batches: (): number => bodies.length,
    /** Sets the status of future responses. With `never`, the collector stops responding. */
    respondWith: (newStatus: typeof status): void => void (status = newStatus),
    close: async (): Promise<void> => {
      server.closeAllConnections()
      server.close()
      await once(server, 'close')
    },
  }
}
export type Collector = Awaited<ReturnType<typeof openCollector>>
