import { hash, randomUUID } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { KeyedMutex } from '#async'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createNonRoomEvent, StoreUnavailableError, type EventStore } from '#store'
import type { CallPermitResult, LiveEngineClient } from '#live-engine'
import { decideRequest, type Operation } from '#room'
import { getIdempotencyStreamName, deriveOperationId } from '../../src/operations/idempotency.js'
import { createCommandQueue } from '../../src/operations/run-operation.js'
import { createOperationRunner, type OperationRequest } from '../../src/operations/run-operation.js'
import { createRoomLedger } from '../../src/rooms/room-ledger.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

type Request = Omit<OperationRequest, 'callVendor'>

const destroyRequest: Request = {
  kind: 'destroy-room',
  roomId: 'fading',
  parameters: {},
  requestedBy: { kind: 'apiKey', id: 'dashboard' },
  waitMs: 0,
}

/** Sets up a runner with a store that can be made unavailable, and a vendor that accepts every command. */
const setUp = () => {
  const memoryStore = createMemoryStore()
  let isUnavailable = false
  let failurePoint: 'before the outcome' | 'after the outcome' | 'never' = 'never'
  const throwIfUnavailable = () => {
    if (isUnavailable) {
      throw new StoreUnavailableError('away')
    }
  }
  const store: EventStore = withRawView({
    ...memoryStore,
    append: async (stream, events, expected) => {
      throwIfUnavailable()
      const appended = await memoryStore.append(stream, events, expected)
      isUnavailable = failurePoint === 'after the outcome' && events.some(({ type }) => type === 'RequestAccepted')
      return appended
    },
    readStream: async function* (...args) {
      throwIfUnavailable()
      yield* memoryStore.readStream(...args)
    },
  })
  const now = () => new Date().toISOString()
  const calls: string[] = []
  const unrecorded: { operationId: string; error: Error }[] = []
  let reservation: CallPermitResult = { permit: { take: async () => 'go', release: () => undefined } }
  const live = { reserveCall: async () => reservation } as unknown as LiveEngineClient
  const callVendor: OperationRequest['callVendor'] = async () => {
    calls.push('destroy-room')
    isUnavailable = failurePoint === 'before the outcome'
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
    waitForInbox: async () => false,
    roomMutex: new KeyedMutex(),
    shutdownSignal: new AbortController().signal,
  })
  return {
    run: (request: Request) => runner.run({ ...request, callVendor }),
    calls,
    unrecorded,
    store,
    refuse: (refused: 'busy' | 'away'): void => void (reservation = { refused, retryAfterMs: 2500 }),
    setUnavailable: (value: boolean): void => void (isUnavailable = value),
    loseStore: (when: typeof failurePoint): void => void (failurePoint = when),
  }
}

describe('running a command while the store is unavailable', () => {
  it("returns the pending operation instead of an error if the vendor's response cannot be stored", async () => {
    const { run, calls, loseStore } = setUp()
    loseStore('before the outcome')
    expect(await run(destroyRequest)).toMatchObject({ kind: 'destroy-room', status: 'requested' })
    expect(calls).toEqual(['destroy-room'])
  })

  it("notifies the listener when the vendor's response cannot be stored", async () => {
    const { run, unrecorded, loseStore } = setUp()
    await run(destroyRequest)
    expect(unrecorded).toEqual([])

    loseStore('before the outcome')
    const { operationId } = (await run(destroyRequest)) as Operation

    expect(unrecorded).toEqual([{ operationId, error: expect.any(StoreUnavailableError) }])
  })

  it('returns the last known state if the store fails while waiting for completion', async () => {
    const { run, calls, loseStore } = setUp()
    loseStore('after the outcome')
    expect(await run({ ...destroyRequest, waitMs: 300 })).toMatchObject({ kind: 'destroy-room' })
    expect(calls).toEqual(['destroy-room'])
  })

  it('returns the current state if the store recovers while waiting for completion', async () => {
    const { run, setUnavailable, loseStore } = setUp()
    loseStore('after the outcome')
    setTimeout(() => setUnavailable(false), 300)
    expect(await run({ ...destroyRequest, waitMs: 1500 })).toMatchObject({ status: 'accepted' })
  })

  it('throws StoreUnavailableError without calling the vendor if the request cannot be recorded', async () => {
    const { run, calls, setUnavailable } = setUp()
    setUnavailable(true)
    await expect(run(destroyRequest)).rejects.toThrow(StoreUnavailableError)
    expect(calls).toEqual([])
  })
})

describe('running a command while the vendor cannot be called', () => {
  it.each(['busy', 'away'] as const)(
    'returns a retry delay if the vendor is %s, and does not store the request or its idempotency key',
    async (cause) => {
      const { run, calls, refuse, store } = setUp()
      refuse(cause)
      const result = await run({ ...destroyRequest, idempotencyKey: 'k' })
      expect(result).toEqual({ refused: 'by-vendor', failure: { outcome: 'held', cause, retryAfterMs: 2500 } })
      expect(await store.head()).toBe(-1n)
      expect(calls).toEqual([])
    },
  )

  it.each([{ life: 1 }, { ifMatch: ['*'] }])('does not check %o against a ledger whose inbox has a backlog', async (precondition) => {
    const { run, calls } = setUp()
    expect(await run({ ...destroyRequest, ...precondition })).toEqual({ refused: 'inbox-backlog' })
    expect(calls).toEqual([])
  })

  it('returns the stored operation for a retried request, and rejects a different request with the same idempotency key', async () => {
    const { run, calls, refuse } = setUp()
    const first = (await run({ ...destroyRequest, idempotencyKey: 'k' })) as Operation
    refuse('away')
    expect(await run({ ...destroyRequest, idempotencyKey: 'k' })).toMatchObject({ operationId: first.operationId, status: 'accepted' })
    const other = await run({ ...destroyRequest, kind: 'change-owner', parameters: { newOwner: 'ben' }, idempotencyKey: 'k' })
    expect(other).toEqual({ refused: 'idempotency-key-reused' })
    expect(calls).toEqual(['destroy-room'])
  })

  it("rejects a command when its room's queue is full, without affecting other rooms", async () => {
    let releaseFirst = (): void => undefined
    const enqueue = createCommandQueue(new KeyedMutex(), 2)
    const first = enqueue('r', () => new Promise<void>((resolve) => void (releaseFirst = resolve)))
    const second = enqueue('r', async () => 'second')
    expect(await enqueue('r', async () => 'third')).toMatchObject({ refused: 'by-vendor', failure: { cause: 'busy' } })
    expect(await enqueue('other', async () => 'other')).toBe('other')
    releaseFirst()
    await first
    expect(await second).toBe('second')
    expect(await enqueue('r', async () => 'fourth')).toBe('fourth')
  })
})

describe('an Idempotency-Key stored by release 9db1f1e', () => {
  const keyReusedError = { refused: 'idempotency-key-reused' }
  const buildRequest = (onBehalfOf: string | undefined): Request => ({
    ...destroyRequest,
    idempotencyKey: 'k',
    requestedBy: { ...destroyRequest.requestedBy, ...(onBehalfOf !== undefined && { onBehalfOf }) },
  })

  /** Release 9db1f1e stored `On-Behalf-Of` without decoding it, and did not include it in the request hash. */
  const recordLegacyOperation = async (header: string) => {
    const { run, store, calls } = setUp()
    const operationId = deriveOperationId(destroyRequest.requestedBy, 'k')
    const now = new Date().toISOString()
    const { requestedBy } = buildRequest(header)
    const sha256 = hash('sha256', JSON.stringify(['destroy-room', 'fading', [], null]))
    await store.append(
      getIdempotencyStreamName(operationId),
      [createNonRoomEvent('IdempotencyKeyClaimed', { operationId, sha256 }, now)],
      'noStream',
    )
    await createRoomLedger(store, { sdkAppId: 1, now: () => now }).record('fading', (state) => {
      const decision = decideRequest(state, { ...destroyRequest, requestedBy, operationId, requestId: randomUUID() })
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
  ])('is recognized when the request is retried with the header On-Behalf-Of: %s', async (header, person) => {
    const { run, calls, operationId } = await recordLegacyOperation(header)

    expect(await run(buildRequest(person))).toMatchObject({ operationId })
    expect(await run(buildRequest('somebody else'))).toEqual(keyReusedError)
    expect(await run(buildRequest(undefined))).toEqual(keyReusedError)
    expect(await run({ ...buildRequest(person), reason: 'another body' })).toEqual(keyReusedError)
    expect(calls).toEqual([])
  })

  it('does not cause On-Behalf-Of to be percent-decoded twice for operations stored by newer releases', async () => {
    const { run } = setUp()
    await run(buildRequest('%41nn'))

    expect(await run(buildRequest('Ann'))).toEqual(keyReusedError)
  })
})
