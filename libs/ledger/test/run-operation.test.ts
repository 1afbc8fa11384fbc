import { hash, randomUUID } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { KeyedMutex } from '#async'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { createNonRoomEvent, StoreUnavailable, type EventStore } from '#store'
import type { CallAdmission, LiveEngine } from '#live-engine'
import { decideRequest, type Operation } from '#room'
import { claimStreamOf, deriveOperationId } from '../src/operations/idempotency.js'
import { createCommandQueue } from '../src/operations/run-operation.js'
import { createOperationRunner, type OperationRequest } from '../src/operations/run-operation.js'
import { createRoomLedger } from '../src/room-ledger.js'

type Request = Omit<OperationRequest, 'callVendor'>

const destroy: Request = {
  kind: 'destroy-room',
  roomId: 'fading',
  parameters: {},
  requestedBy: { kind: 'apiKey', id: 'dashboard' },
  waitMs: 0,
}

/** A runner whose store goes away and comes back on demand, and a vendor that does what it is asked for. */
const given = () => {
  const log = createMemoryStore()
  let away = false
  let goesAway: 'before the outcome' | 'after the outcome' | 'never' = 'never'
  const fail = () => {
    if (away) {
      throw new StoreUnavailable('away')
    }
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
  const unrecorded: { operationId: string; error: Error }[] = []
  let admission: CallAdmission = { permit: { take: async () => 'go', release: () => undefined } }
  const live = { admit: async () => admission } as unknown as LiveEngine
  const callVendor: OperationRequest['callVendor'] = async () => {
    calls.push('destroy-room')
    away = goesAway === 'before the outcome'
    return { outcome: 'ok', vendor: { errorCode: 0 } }
  }
  const runner = createOperationRunner({
    ledger: createRoomLedger(store, { sdkAppId: 1, now }),
    store,
    now,
    live,
    scheduleReconcile: () => undefined,
    onOutcomeNotRecorded: ({ operationId }, error) => void unrecorded.push({ operationId, error }),
    requireReason: false,
    roomMutex: new KeyedMutex(),
    shutdownSignal: new AbortController().signal,
  })
  return {
    run: (request: Request) => runner.run({ ...request, callVendor }),
    calls,
    unrecorded,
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

  it('reports a vendor response that could not be recorded', async () => {
    const { run, unrecorded, loseStore } = given()
    await run(destroy)
    expect(unrecorded).toEqual([])

    loseStore('before the outcome')
    const { operationId } = (await run(destroy)) as Operation

    expect(unrecorded).toEqual([{ operationId, error: expect.any(StoreUnavailable) }])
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

describe('an Idempotency-Key that release 9db1f1e recorded', () => {
  const reused = { refused: 'idempotency-key-reused' }
  const requestFor = (onBehalfOf: string | undefined): Request => ({
    ...destroy,
    idempotencyKey: 'k',
    requestedBy: { ...destroy.requestedBy, ...(onBehalfOf !== undefined && { onBehalfOf }) },
  })

  /** That release stored the header without decoding it, and left the person out of the claim. */
  const recordLegacyOperation = async (header: string) => {
    const { run, store, calls } = given()
    const operationId = deriveOperationId(destroy.requestedBy, 'k')
    const now = new Date().toISOString()
    const { requestedBy } = requestFor(header)
    const sha256 = hash('sha256', JSON.stringify(['destroy-room', 'fading', [], null]))
    await store.append(claimStreamOf(operationId), [createNonRoomEvent('IdempotencyKeyClaimed', { operationId, sha256 }, now)], 'noStream')
    await createRoomLedger(store, { sdkAppId: 1, now: () => now }).record('fading', (state) => {
      const decision = decideRequest(state, { ...destroy, requestedBy, operationId, requestId: randomUUID() })
      return decision.ok ? decision.events : []
    })
    return { run, calls, operationId }
  }

  it.each([
    ['J%C3%BCrgen', 'Jürgen'],
    ['%e6%9d%8e%20%e9%9b%b7', '李 雷'],
    ['Jürgen%20M', 'Jürgen M'],
    ['%20ann%40example.com', 'ann@example.com'],
    ['a+b%2541', 'a+b%41'],
    ['100%', '100%'],
    ['ann', 'ann'],
  ])('matches a retry with On-Behalf-Of: %s', async (header, person) => {
    const { run, calls, operationId } = await recordLegacyOperation(header)

    expect(await run(requestFor(person))).toMatchObject({ operationId })
    expect(await run(requestFor('somebody else'))).toEqual(reused)
    expect(await run(requestFor(undefined))).toEqual(reused)
    expect(await run({ ...requestFor(person), reason: 'another body' })).toEqual(reused)
    expect(calls).toEqual([])
  })

  it('does not cause the names in newer operations to be decoded twice', async () => {
    const { run } = given()
    await run(requestFor('%41nn'))

    expect(await run(requestFor('Ann'))).toEqual(reused)
  })
})
