import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { openCollector, type Collector, type SentSpan } from '../../support/servers/collector.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { adminAccount, createWorld, secretKey, token, type World } from '../../support/service/world.js'

const commandSpanName = 'PUT /v1/rooms/:roomId/owner'
const vendorSpanName = 'POST /v4/live_engine_http_srv/change_room_owner'

describe('tracing', () => {
  let collector: Collector
  let world: World
  beforeEach(async () => {
    collector = await openCollector()
    world = await createWorld({ OTEL_EXPORTER_OTLP_ENDPOINT: collector.url })
  })
  afterEach(() => collector.close())

  /** Changes a room's owner, waits for the callback, and stops the service, which flushes the remaining spans. */
  const changeOwner = async (headers: Readonly<Record<string, string>> = {}) => {
    const steps = createRoomSteps(world)
    await steps.create('traced').set('Prefer', 'wait=10').expect(200)
    const { body } = await steps.changeOwner('traced', 'ben').set('Prefer', 'wait=10').set(headers).expect(200)
    await world.close()
    const spans = collector.spans()
    const operation = body.operationId.replaceAll('-', '')
    return {
      operation,
      spans,
      named: (name: string): SentSpan => spans.find((span) => span.name === name)!,
      callback: spans.find(({ name, links }) => name === 'POST /callbacks/live' && links?.some(({ traceId }) => traceId === operation))!,
    }
  }

  it('links the trace of a callback to the trace of its command', async () => {
    const { operation, named: findSpan, callback } = await changeOwner()
    const { traceId, spanId } = findSpan(commandSpanName)
    expect(traceId).toBe(operation)
    expect(findSpan(vendorSpanName)).toMatchObject({ traceId, parentSpanId: spanId })
    // OpenTelemetry's conventions require these attributes on HTTP client spans.
    const attributes = Object.fromEntries(findSpan(vendorSpanName).attributes.map(({ key, value }) => [key, Object.values(value)[0]]))
    const { hostname, port, pathname } = new URL(String(attributes['url.full']))
    expect(pathname).toBe('/v4/live_engine_http_srv/change_room_owner')
    expect([hostname, port]).toEqual(['127.0.0.1', expect.stringMatching(/^\d+$/)])
    expect(attributes).toMatchObject({ 'http.request.method': 'POST', 'server.address': hostname, 'server.port': Number(port) })
    expect(callback.traceId).not.toBe(traceId)
    expect(callback.links).toMatchObject([{ traceId, spanId }])
    for (const secret of [world.secret, secretKey, token, 'usersig', 'Sign=']) {
      expect(collector.text()).not.toContain(secret)
    }
  })

  it("adds a command to the caller's trace and links the callback to that trace", async () => {
    const [callerTraceId, callerSpanId] = ['0af7651916cd43dd8448eb211c80319c', 'b7ad6b7169203331']
    const { spans, named: findSpan, callback } = await changeOwner({ traceparent: `00-${callerTraceId}-${callerSpanId}-01` })
    const { spanId } = findSpan(commandSpanName)
    expect(findSpan(commandSpanName)).toMatchObject({ traceId: callerTraceId, parentSpanId: callerSpanId })
    expect(findSpan(vendorSpanName)).toMatchObject({ traceId: callerTraceId, parentSpanId: spanId })
    const linkedSpan = spans.find((span) => span.spanId === callback.links![0]!.spanId)
    expect(linkedSpan?.links).toMatchObject([{ traceId: callerTraceId, spanId }])
  })

  it('links a callback to its command across a restart', async () => {
    const steps = createRoomSteps(world)
    await steps.create('traced').set('Prefer', 'wait=10').expect(200)
    await steps.setFaults({ callbacks: { drop: 1 } })
    await steps.changeOwner('traced', 'ben').expect(202)
    await world.restart()
    const ownerChange = { RoomId: 'traced', OriginalOwner_Account: 'anna', CurrentOwner_Account: 'ben', EventTime: Date.now() }
    const body = { CallbackCommand: 'Live.CallbackAfterChangeOwner', Operator_Account: adminAccount, ...ownerChange }
    await world.callback(body, { query: { OptPlatform: 'RESTAPI' } }).expect(200)
    await world.close()
    const { traceId, spanId } = collector.spans().find(({ name }) => name === commandSpanName)!
    expect(collector.spans().at(-1)).toMatchObject({ name: 'POST /callbacks/live', links: [{ traceId, spanId }] })
  })
})
