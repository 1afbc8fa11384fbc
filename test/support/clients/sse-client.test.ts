import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import * as fc from 'fast-check'
import { afterEach, describe, expect, it } from 'vitest'
import { eventually } from '../runner/eventually.js'
import { openSse, SseRejectedError } from './sse-client.js'
import { createSseParser, type SseMessage } from './sse-parser.js'

const parseChunks = (chunks: readonly string[], lastEventId?: string) => {
  const messages: SseMessage[] = []
  const comments: string[] = []
  const parser = createSseParser({
    lastEventId,
    onMessage: (message) => messages.push(message),
    onComment: (comment) => comments.push(comment),
  })
  for (const chunk of chunks) {
    parser.feed(chunk)
  }
  return { messages, comments, lastEventId: parser.lastEventId(), isMidEvent: parser.isMidEvent() }
}

describe('SSE parser', () => {
  const body =
    'retry: 2000\n\nid: 1\nevent: a\ndata: {"x":1}\n\n: still here\n\nid: 2\r\ndata:one\r\ndata: two\r\n\r\nid: 3\n\ndata\rdata: z\r\r'

  it('parses events, comments, and ID-only messages according to the SSE specification', () => {
    expect(parseChunks([body, '\n'])).toEqual({
      messages: [
        { id: '1', event: 'a', data: '{"x":1}' },
        { id: '2', event: 'message', data: 'one\ntwo' },
        { id: '3', event: 'message', data: '\nz' },
      ],
      comments: ['still here'],
      lastEventId: '3',
      isMidEvent: false,
    })
  })

  it('produces the same messages however the input is split into chunks', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(body.length)), (splitPoints) => {
        const boundaries = [0, ...splitPoints.toSorted((a, b) => a - b), body.length]
        const chunks = boundaries.slice(1).map((end, index) => body.slice(boundaries[index], end))
        // Only the next chunk shows whether a trailing CR is a whole line ending or the first half of a CRLF.
        expect(parseChunks([...chunks, '\n']).messages).toEqual(parseChunks([body, '\n']).messages)
      }),
    )
  })

  it('ignores an incomplete event and its ID', () => {
    expect(parseChunks(['id: 8\ndata: whole\n\nid: 9\ndata: half\n'], '7')).toMatchObject({
      messages: [{ id: '8', data: 'whole' }],
      lastEventId: '8',
      isMidEvent: true,
    })
  })
})

describe('SSE client', () => {
  const cleanups: (() => void)[] = []
  afterEach(() => {
    for (const cleanup of cleanups.splice(0)) {
      cleanup()
    }
  })
  const serve = async (handler: (request: IncomingMessage, response: ServerResponse) => void): Promise<string> => {
    const server = createServer(handler).listen(0, '127.0.0.1')
    cleanups.push(() => {
      server.close()
      server.closeAllConnections()
    })
    await once(server, 'listening')
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  }
  const streamHeaders = { 'content-type': 'text/event-stream; charset=utf-8' }

  it('receives an event exactly once if the connection drops mid-event and the client reconnects with Last-Event-ID', async () => {
    const url = await serve((request, response) => {
      const from = Number(request.headers['last-event-id'] ?? 0)
      response.writeHead(200, streamHeaders)
      for (let n = from + 1; n <= 4; n += 1) {
        response.write(`id: ${n}\ndata: größe ${n}\n\n`)
      }
    })
    const messages: SseMessage[] = []
    const onMessage = (message: SseMessage) => void messages.push(message)
    const first = await openSse(url, { onMessage, disconnectAfterBytes: 60 })
    await first.ended
    expect([first.lastEventId(), first.endedMidEvent()]).toEqual(['2', true])
    const second = await openSse(url, { onMessage, lastEventId: first.lastEventId() })
    await eventually(() => messages.length === 4)
    second.disconnect()
    await second.ended
    expect(messages.map(({ data }) => data)).toEqual(['größe 1', 'größe 2', 'größe 3', 'größe 4'])
  })

  it('applies backpressure to the sender until the client resumes reading', async () => {
    const count = 1000
    let isFlushed = false
    const url = await serve((_, response) => {
      response.writeHead(200, streamHeaders)
      response.write(`data: ${'x'.repeat(64 * 1024)}\n\n`.repeat(count), () => (isFlushed = true))
    })
    const messages: SseMessage[] = []
    const connection = await openSse(url, { onMessage: (message) => void messages.push(message) })
    connection.stopReading()
    await new Promise((resolve) => setTimeout(resolve, 200))
    expect(isFlushed).toBe(false)
    connection.resumeReading()
    await eventually(() => messages.length === count)
    expect(isFlushed).toBe(true)
    connection.disconnect()
  })

  it('reports heartbeats, and throws an error with the HTTP status if the response is not an event stream', async () => {
    const url = await serve((request, response) => {
      if (request.url === '/no') {
        return void response.writeHead(409, { 'content-type': 'application/problem+json' }).end('{"status":409}')
      }
      response.writeHead(200, streamHeaders).write(': beat\n\n')
    })
    const heartbeats: string[] = []
    const connection = await openSse(url, { onHeartbeat: (comment) => void heartbeats.push(comment) })
    await eventually(() => heartbeats.length === 1)
    connection.disconnect()
    await expect(openSse(`${url}/no`)).rejects.toEqual(new SseRejectedError(409, '{"status":409}'))
  })
})
