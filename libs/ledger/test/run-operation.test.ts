import { describe, expect, it } from 'vitest'
import { KeyedMutex } from '#async'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { StoreUnavailable, type EventStore } from '#store'
import type { Admission, LiveEngine } from '#live-engine'
import type { Operation } from '#room'
import { createCommandQueue } from '../src/operations/run-operation.js'
import { createOperationRunner, type OperationRequest } from '../src/operations/run-operation.js'
import { createRoomLedger } from '../src/room-ledger.js'

const destroy: OperationRequest = {
  kind: 'destroy-room',
  roomId: 'fading',
  parameters: {},
  requestedBy: { kind: 'apiKey', id: 'dashboard' },
  call: { api: 'destroyRoom', request: { roomId: 'fading' } },
  waitMs: 0,
}

/** A runner whose store goes away and comes back on demand, and a vendor that does what it is asked for. */
const given = () => {
  const log = createMemoryStore()
  let away = false
  let goesAway: 'before the outcome' | 'after the outcome' | 'never' = 'never'
  const fail = () => {
    if (away) throw new StoreUnavailable('away')
  }
  const store: EventStore = {
    ...log,
    append: async (stream, events, expected) => {
      fail()
      const appended = await log.append(stream, events, expected)
      away = goesAway === 'after the outcome' && events.some(({ type }) => type === 'RequestAccepted')
      return appended
    },
    readStream: async function* (...args) {
      fail()
      yield* log.readStream(...args)
    },
  }
  const now = () => new Date().toISOString()
  const calls: string[] = []
  let admission: Admission = { permit: { take: async () => 'go', release: () => undefined } }
  const live = {
    admit: async () => admission,
    destroyRoom: async () => {
      calls.push('destroy-room')
      away = goesAway === 'before the outcome'
      return { outcome: 'ok', vendor: { errorCode: 0 } }
    },
  } as unknown as LiveEngine
  return {
    run: createOperationRunner({
      ledger: createRoomLedger(store, { sdkAppId: 1, now }),
      store,
      now,
      live,
      askAbout: () => undefined,
      requireReason: false,
      roomMutex: new KeyedMutex(),
      stopping: new AbortController().signal,
    }),
    calls,
    store,
    refuse: (refused: 'busy' | 'away'): void => void (admission = { refused, retryAfterMs: 2500 }),
    setAway: (is: boolean): void => void (away = is),
    loseStore: (when: typeof goesAway): void => void (goesAway = when),
  }
}

describe('a command whose store goes away', () => {
  it('given the vendor was called, when the outcome cannot be written, then the answer is the open operation, never "try again"', async () => {
    const { run, calls, loseStore } = given()
    loseStore('before the outcome')
    expect(await run(destroy)).toMatchObject({ kind: 'destroy-room', status: 'requested' })
    expect(calls).toEqual(['destroy-room'])
  })

  it('given the answer is held back, when the store goes away meanwhile, then the answer is what was known last', async () => {
    const { run, calls, loseStore } = given()
    loseStore('after the outcome')
    expect(await run({ ...destroy, waitMs: 300 })).toMatchObject({ kind: 'destroy-room' })
    expect(calls).toEqual(['destroy-room'])
  })

  it('given the answer is held back, when the store comes back in time, then the answer is how it stands', async () => {
    const { run, setAway, loseStore } = given()
    loseStore('after the outcome')
    setTimeout(() => setAway(false), 300)
    expect(await run({ ...destroy, waitMs: 1500 })).toMatchObject({ status: 'accepted' })
  })

  it('given the request cannot be written, then the vendor is not called, and the caller learns that the store is unavailable', async () => {
    const { run, calls, setAway } = given()
    setAway(true)
    await expect(run(destroy)).rejects.toThrow(StoreUnavailable)
    expect(calls).toEqual([])
  })
})

describe('a command that the vendor cannot be called for', () => {
  it.each(['busy', 'away'] as const)(
    'given it is %s, then it says when to try again, and nothing is written, the key included',
    async (cause) => {
      const { run, calls, refuse, store } = given()
      refuse(cause)
      const refused = await run({ ...destroy, idempotencyKey: 'k' })
      expect(refused).toEqual({ refused: 'by-vendor', failure: { outcome: 'held', cause, retryAfterMs: 2500 } })
      expect(await store.head()).toBe(-1n)
      expect(calls).toEqual([])
    },
  )

  it('given its key was used before, when it is repeated, then it is answered all the same; with another body it is refused as such', async () => {
    const { run, calls, refuse } = given()
    const first = (await run({ ...destroy, idempotencyKey: 'k' })) as Operation
    refuse('away')
    expect(await run({ ...destroy, idempotencyKey: 'k' })).toMatchObject({ operationId: first.operationId, status: 'accepted' })
    const other = await run({ ...destroy, kind: 'change-owner', parameters: { newOwner: 'ben' }, idempotencyKey: 'k' })
    expect(other).toEqual({ refused: 'idempotency-key-reused' })
    expect(calls).toEqual(['destroy-room'])
  })

  it('given too many wait for the same room, then the next is refused, and other rooms are not concerned', async () => {
    let open = (): void => undefined
    const turns = createCommandQueue(new KeyedMutex(), 2)
    const first = turns('r', () => new Promise<void>((resolve) => void (open = resolve)))
    const second = turns('r', async () => 'second')
    expect(await turns('r', async () => 'third')).toMatchObject({ refused: 'by-vendor', failure: { cause: 'busy' } })
    expect(await turns('other', async () => 'other')).toBe('other')
    open()
    await first
    expect(await second).toBe('second')
    expect(await turns('r', async () => 'fourth')).toBe('fourth')
  })
})
