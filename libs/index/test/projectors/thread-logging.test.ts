import { MessageChannel } from 'node:worker_threads'
import { expect, it } from 'vitest'
import { serveProjectors, startProjectorThread } from '#index/projectors'
import { createLogger } from '#platform/logging'
import { CacheInvalidation } from '#store'
import { createTestLogger, type LogEntry } from '../../../../test/support/service/test-logger.js'

it("passes the level, fields, and error stack of the thread's log lines to the main logger", async () => {
  const entries: LogEntry[] = []
  const err = new TypeError('Broken')
  const { port1, port2 } = new MessageChannel()
  serveProjectors(port2, async (logDestination) => {
    createLogger('trace', logDestination).warn({ file: 'index.db', err }, 'Failed')
    return {
      projectors: {},
      store: { invalidation: new CacheInvalidation(), close: async () => undefined },
    }
  })
  const thread = { port: port1, ended: new Promise<undefined>(() => undefined), end: async () => port1.close() }
  const logger = createTestLogger((entry) => entries.push(entry)).child({ context: 'read-side' })

  const { stop } = await startProjectorThread(() => thread, logger)
  await stop()

  expect(entries).toMatchObject([
    { level: 40, msg: 'Failed', context: 'read-side', file: 'index.db', err: { type: 'TypeError', message: 'Broken', stack: err.stack } },
  ])
})
