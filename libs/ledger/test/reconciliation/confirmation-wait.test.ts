import { expect, it, onTestFinished, vi } from 'vitest'
import { createOperationReconciler } from '../../src/reconciliation/operation-reconciler.js'

it('waits for the callback of an accepted command, even if the process pauses while it plans the checks', async () => {
  let elapsedMs = 0
  let roundCount = 0
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => elapsedMs)
  onTestFinished(() => clock.mockRestore())
  const now = () => new Date(elapsedMs).toISOString()
  const operation = { operationId: '1', roomId: 'hall', kind: 'change-owner', status: 'accepted', parameters: { newOwner: 'ben' } }
  const openOperations = [{ ...operation, answeredAt: now() }]
  const runCheck = vi.fn<() => Promise<string>>().mockResolvedValue('ended')
  const reconciler = createOperationReconciler({
    now,
    ledger: { loadCurrent: async () => ({ life: { owner: 'anna' }, operations: openOperations }) },
    roomMutex: { runExclusive: runCheck },
    roomsToReconcile: () => [],
    openOperations: ({ after }) => {
      if (!after) {
        return openOperations
      }
      elapsedMs = Math.max(elapsedMs, 300)
      roundCount += 1
      return []
    },
    promptMs: 200,
    confirmationMs: 30_000,
  })
  onTestFinished(reconciler.stop)

  reconciler.start()
  await expect.poll(() => roundCount).toBeGreaterThan(1)
  expect(runCheck).not.toHaveBeenCalled()

  elapsedMs = 30_000
  await expect.poll(() => runCheck.mock.calls.length).toBeGreaterThan(0)
})
