import { expect, it, onTestFinished } from 'vitest'
import { createErasuresAlone } from '../../../../test/support/fixtures/rewrite-fixture.js'
import { createTestLogger, type LogEntry } from '../../../../test/support/service/test-logger.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createReconciler, type ReconcilerDeps } from '../../src/reconciliation/reconciler.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

const now = (): string => new Date().toISOString()

it('logs a failure in the operation reconciler with its stack and room ID', async () => {
  const entries: LogEntry[] = []
  const failInReconciler = (): never => {
    throw new TypeError('room is not iterable')
  }
  const reconciler = createReconciler({
    findGaps: () => [],
    store: createMemoryStore(),
    roomMutex: { runExclusive: failInReconciler },
    live: { inBackground: () => ({}) },
    roomIndex: { openOperations: () => [], roomsToReconcile: () => [] },
    now,
    confirmationTimeoutMs: 30_000,
    reconcileRate: 0,
    logger: createTestLogger((entry) => entries.push(entry)),
  } as unknown as ReconcilerDeps)
  onTestFinished(reconciler.stop)

  reconciler.start()
  reconciler.scheduleReconcile('live_1')

  await expect
    .poll(() => entries[0])
    .toMatchObject({
      level: 50,
      msg: 'Could not reconcile the operations of room live_1',
      roomId: 'live_1',
      err: { type: 'TypeError', message: 'room is not iterable', stack: expect.stringMatching(/at .*failInReconciler/) },
    })
})

it('does not log the account name when an erasure fails', async () => {
  const entries: LogEntry[] = []
  const logger = createTestLogger((entry) => entries.push(entry))
  const failInStore = (): never => {
    throw new RangeError('Cannot read room-live_wilma', { cause: new Error('No stream room-live_wilma') })
  }
  const shutdown = new AbortController()
  onTestFinished(() => shutdown.abort())
  const erasures = createErasuresAlone({
    store: withRawView({ ...createMemoryStore(), readAll: failInStore, readStream: failInStore }),
    stamp: { sdkAppId: 1, now },
    derivedFiles: [],
    loadCursorEncoder: async () => () => '',
    shutdownSignal: shutdown.signal,
    logger,
  })

  await erasures
    .erase({ account: 'wilma', reason: 'Requested', by: { kind: 'apiKey', id: 'admin' } })
    .catch((err: unknown) => logger.error({ err }, 'The request failed'))

  const expectedEntry = { err: { type: 'RangeError', stack: expect.stringContaining('failInStore') } }
  expect(entries).toMatchObject([expectedEntry, expectedEntry])
  expect(JSON.stringify(entries)).not.toContain('wilma')
})
