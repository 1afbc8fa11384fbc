import { describe, expect, it } from 'vitest'
import { maxEventsPerBatch, createSharedLogReads, type SharedBatch } from '../../../src/eventstoredb/reading/shared-reads.js'

/** Creates a fake log whose reads complete only when the test supplies an event count. */
const createManualLog = () => {
  const growth = { count: 0 }
  const completeReads: ((events: number) => void)[] = []
  const sharedReads = createSharedLogReads(
    (after) =>
      new Promise<SharedBatch>((resolve) => {
        completeReads.push((events) =>
          resolve({
            events: Array.from({ length: events }),
            position: after,
            caughtUp: events === 0,
            isFull: events === maxEventsPerBatch,
          } as never),
        )
      }),
    growth,
  )
  return { growth, completeReads, sharedReads }
}

describe('sharing log reads between subscribers', () => {
  it('reads the log only once for two subscribers at the same position', async () => {
    const { completeReads, sharedReads } = createManualLog()
    const reads = [sharedReads.read(3n), sharedReads.read(3n)]
    expect(completeReads).toHaveLength(1)
    completeReads[0]!(2)
    expect((await Promise.all(reads)).map(({ events }) => events.length)).toEqual([2, 2])
  })

  it('does not reuse an in-flight read if events were appended after it started', async () => {
    const { growth, completeReads, sharedReads } = createManualLog()
    const earlyRead = sharedReads.read(3n)
    growth.count += 1
    const lateRead = sharedReads.read(3n)
    completeReads[0]!(0)
    completeReads[1]?.(1)
    expect([(await earlyRead).events.length, (await lateRead).events.length]).toEqual([0, 1])
  })

  it('reuses a full batch even after new events have been appended', async () => {
    const { growth, completeReads, sharedReads } = createManualLog()
    const first = sharedReads.read(3n)
    completeReads[0]!(maxEventsPerBatch)
    await first
    await sharedReads.waitUntilIdle()
    growth.count += 1
    void sharedReads.read(3n)
    expect(completeReads).toHaveLength(1)
  })
})
