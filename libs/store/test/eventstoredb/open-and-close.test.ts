import { describe, expect, it } from 'vitest'
import { StoreUnavailable } from '#store'
import { numberedEvent } from '../store-fixture.js'
import { useEsdbDoubles } from './support.js'

const { start, store: openStore } = useEsdbDoubles()

describe('a server that is waited for', () => {
  it('given one that is not up yet, when it comes up, then the store opens, and the wait was reported once', async () => {
    const double = await start()
    double.faults.next({ on: 'read', kind: 'unavailable' }, 5)
    const said: string[] = []
    const store = await openStore(double, { patience: 1, waiting: (message) => void said.push(message) }).catch((error: unknown) => error)
    expect(store).toMatchObject({ engine: 'eventstoredb' })
    expect(said).toHaveLength(1)
  })

  it('given one that denies access, then it is refused: waiting would not help', async () => {
    const double = await start()
    double.faults.next({ on: 'read', kind: 'denied' })
    await expect(openStore(double, { waiting: () => undefined })).rejects.toThrow(StoreUnavailable)
  })
})

it('given an append under way, when the store is closed, then the append is answered, and later ones are refused', async () => {
  const double = await start()
  const store = await openStore(double)
  double.faults.next({ on: 'append', kind: 'late-answer', ms: 200 })
  const appending = store.append('room-1', [numberedEvent()], 'noStream')
  await expect.poll(() => double.log.stream('room-1'), { interval: 5 }).toHaveLength(1)
  await Promise.all([expect(appending).resolves.toMatchObject({ ok: true, revision: 0 }), store.close()])
  await expect(store.append('room-1', [numberedEvent()], 0)).rejects.toThrow(StoreUnavailable)
})
