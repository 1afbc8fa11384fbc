import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { levels } from 'pino'
import { openCollector, type Collector } from '../../../../test/support/servers/collector.js'
import { eventually } from '../../../../test/support/runner/eventually.js'
import { openTracer } from '../../src/infrastructure/tracing/tracer.js'
import { createTestLogger } from '../../../../test/support/service/test-logger.js'

/** The number of spans in one export. */
const batchSize = 512

describe('the tracer, when the collector is failing', () => {
  let collector: Collector
  let log: string[]
  let tracing: ReturnType<typeof openTracer>
  beforeEach(async () => {
    collector = await openCollector()
    log = []
    tracing = openTracer(
      collector.url,
      createTestLogger(({ level, msg }) => log.push(`${levels.labels[level]}: ${msg}`)),
    )
  })
  afterEach(() => collector.close())
  const sendSpans = (count: number): void => {
    for (let i = 0; i < count; i += 1) {
      tracing.tracer.startSpan('one').end()
    }
  }

  it('logs a single warning when several batches fail, and logs once more when the collector recovers', async () => {
    collector.respondWith(400)
    sendSpans(3 * batchSize)
    await eventually(() => collector.batches() === 3)
    collector.respondWith(200)
    sendSpans(batchSize)
    await eventually(() => collector.batches() === 4)
    await tracing.close()
    expect(log).toEqual([
      expect.stringMatching(/^warn: Could not send traces to .*\(400\)/),
      expect.stringMatching(/^info: Resumed sending traces to /),
    ])
  })

  it('does not wait for the export timeout at shutdown if the collector never responds', async () => {
    collector.respondWith('never')
    sendSpans(1)
    await tracing.close()
    expect(collector.batches()).toBe(1)
    expect(log).toEqual([])
  })
})
