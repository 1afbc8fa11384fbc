import { describe, expect, it } from 'vitest'
import { StoreUnavailableError } from '#store'
import { numberedEvent } from '../support/store-fixture.js'
import { useEsdbDoubles } from './support.js'

const { start, openStore } = useEsdbDoubles()

describe('waiting for the server at startup', () => {
  it('reports once that it is waiting, and opens the store when the server comes up', async () => {
    const double = await start()
    double.faults.next({ on: 'read', kind: 'unavailable' }, 5)
    const messages: string[] = []
    const store = await openStore(double, { retryForMs: 1, onWaiting: (message) => void messages.push(message) }).catch(
      (error: unknown) => error,
    )
    expect(store).toMatchObject({ engine: 'eventstoredb' })
    expect(messages).toHaveLength(1)
  })

  it('fails instead of waiting if access is denied', async () => {
    const double = await start()
    double.faults.next({ on: 'read', kind: 'denied' })
    await expect(openStore(double, { onWaiting: () => undefined })).rejects.toThrow(StoreUnavailableError)
  })
})

it('finishes an in-flight append when the store is closed, and rejects later appends', async () => {
  const double = await start()
  const store = await openStore(double)
  double.faults.next({ on: 'append', kind: 'late-answer', ms: 200 })
  const appending = store.append('room-1', [numberedEvent()], 'noStream')
  await expect.poll(() => double.log.stream('room-1'), { interval: 5 }).toHaveLength(1)
  await Promise.all([expect(appending).resolves.toMatchObject({ ok: true, revision: 0 }), store.close()])
  await expect(store.append('room-1', [numberedEvent()], 0)).rejects.toThrow(StoreUnavailableError)
})
