import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startDouble, type Double } from '../../../../test/double/index.js'
import { checkDefinition } from '../../../../test/double/projections/engine/check-definition.js'
import { openEventStoreDb } from '../../src/eventstoredb/index.js'
import { createCountingProjection } from './projections/workbench.js'

/** As a projection leaves behind that was rebuilt: nothing but what it emitted, for as many events as the ledger has. */
const tail = 5_000

describe('a log that ends with very many events that are none of a room', () => {
  const counted = createCountingProjection()
  let double: Double
  let opened: Awaited<ReturnType<typeof openEventStoreDb>>
  const append = (stream: string, count: number, type = 'Happened') =>
    opened.store.append(
      stream,
      Array.from({ length: count }, () => ({ id: randomUUID(), type, data: {}, metadata: {} })),
      'any',
    )
  beforeAll(async () => {
    double = await startDouble()
    opened = await openEventStoreDb({ connectionString: double.url })
    await append(`${counted.tag}-a`, 3)
    // Links stand among the events, as a server writes them that is not in a hurry.
    for (let count = 100; count <= tail; count += 100) {
      await append('emitted-a', 100)
      while (double.log.stream('$ce-emitted').length < count) {
        await delay(1)
      }
    }
  })
  afterAll(async () => {
    await opened.store.close()
    await double.close()
  })

  it('given the newest event of rooms, when it is asked for, then it is found without reading the tail', async () => {
    const before = double.looked
    expect(await opened.store.last([`${counted.tag}-`])).toMatchObject({ stream: `${counted.tag}-a`, revision: 2 })
    expect(await opened.store.last(['nothing-'])).toBeUndefined()
    expect(double.looked - before).toBeLessThan(tail / 10)
  })

  it('given projections, when their state is asked for and one is rebuilt, then the tail is not read either', async () => {
    const projections = opened.projections([counted.definition], { check: checkDefinition })
    await projections.start()
    const before = double.looked
    await projections.rebuild(counted.definition.name)
    expect(await projections.status()).toMatchObject([{ caughtUp: true, position: 2n, head: 2n }])
    expect(double.looked - before).toBeLessThan(tail / 2)
  })
})
