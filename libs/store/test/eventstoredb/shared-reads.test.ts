import { describe, expect, it } from 'vitest'
import type { LogBatch } from '#store'
import { maxEventsPerBatch, createSharedLogReads } from '../../src/eventstoredb/shared-reads.js'

/** A log whose readings end when they are told to, each with so many events. */
const slowLog = () => {
  const growth = { count: 0 }
  const ends: ((events: number) => void)[] = []
  const readings = createSharedLogReads(
    (after) =>
      new Promise<LogBatch>((resolve) => {
        ends.push((events) => resolve({ events: Array.from({ length: events }), position: after, caughtUp: events === 0 } as never))
      }),
    growth,
  )
  return { growth, ends, readings }
}

describe('followers that share readings of the log', () => {
  it('given two that stand at the same place, then the log is read once', async () => {
    const { ends, readings } = slowLog()
    const both = [readings.read(3n), readings.read(3n)]
    expect(ends).toHaveLength(1)
    ends[0]!(2)
    expect((await Promise.all(both)).map(({ events }) => events.length)).toEqual([2, 2])
  })

  it('given a reading under way, when the log has grown since it began, then a follower that heard of that reads anew', async () => {
    const { growth, ends, readings } = slowLog()
    const early = readings.read(3n)
    growth.count += 1
    const late = readings.read(3n)
    ends[0]!(0)
    ends[1]?.(1)
    expect([(await early).events.length, (await late).events.length]).toEqual([0, 1])
  })

  it('given a full batch, when the log has grown, then it still holds', async () => {
    const { growth, ends, readings } = slowLog()
    const first = readings.read(3n)
    ends[0]!(maxEventsPerBatch)
    await first
    await readings.idle()
    growth.count += 1
    void readings.read(3n)
    expect(ends).toHaveLength(1)
  })
})
