import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startDouble, type Double } from '../../../../../test/double/index.js'
import { validateProjection } from '#store/projections'
import { openEventStoreDb } from '../../../src/eventstoredb/index.js'
import { createCountingProjection } from '../projections/workbench.js'

/** A projection rebuild leaves a long tail of emitted events, one for each event in the ledger. */
const tailLength = 5_000

describe('the store, when the log ends with many events that are unrelated to rooms', () => {
  const counter = createCountingProjection()
  let double: Double
  let database: Awaited<ReturnType<typeof openEventStoreDb>>
  const append = (stream: string, count: number, type = 'Happened') =>
    database.store.append(
      stream,
      Array.from({ length: count }, () => ({ id: randomUUID(), type, data: {}, metadata: {} })),
      'any',
    )
  beforeAll(async () => {
    double = await startDouble()
    database = await openEventStoreDb({ connectionString: double.url })
    await append(`${counter.tag}-a`, 3)
    // Wait for the links, so that they are interleaved with the events, as on a server that keeps up.
    for (let count = 100; count <= tailLength; count += 100) {
      await append('emitted-a', 100)
      while (double.log.stream('$ce-emitted').length < count) {
        await delay(1)
      }
    }
  })
  afterAll(async () => {
    await database.store.close()
    await double.close()
  })

  it('finds the newest room event without scanning the unrelated events after it', async () => {
    const before = double.scannedRecordCount
    expect(await database.store.last([`${counter.tag}-`])).toMatchObject({ stream: `${counter.tag}-a`, revision: 2 })
    expect(await database.store.last(['nothing-'])).toBeUndefined()
    expect(double.scannedRecordCount - before).toBeLessThan(tailLength / 10)
  })

  it('does not scan the events of streams without a category', async () => {
    await append('bookings', tailLength)
    await append('emitted-a', 1)
    await expect.poll(() => double.log.stream('$ce-emitted').length).toBe(tailLength + 1)
    const before = double.scannedRecordCount

    expect(await database.store.last([`${counter.tag}-`, 'nothing-'])).toMatchObject({ revision: 2 })
    expect(double.scannedRecordCount - before).toBeLessThan(tailLength / 10)
  })

  it('rebuilds a projection and reports its status without scanning the unrelated events', async () => {
    const projections = database.projections([counter.definition], { check: validateProjection })
    await projections.start()
    const before = double.scannedRecordCount
    await projections.rebuild(counter.definition.name)
    expect(await projections.status()).toMatchObject([{ caughtUp: true, position: 2n, head: 2n }])
    expect(double.scannedRecordCount - before).toBeLessThan(tailLength / 2)
  })
})
