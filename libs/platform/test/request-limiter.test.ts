import { EventEmitter } from 'node:events'
import { setImmediate as nextRound } from 'node:timers/promises'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createFairScheduler, createRequestLimiter, type AuthenticatedRequest, type Problem } from '../src/index.js'

const createRequest = (ip: string, id?: string) =>
  ({ ip, ...(id && { identified: { kind: 'apiKey', id } }) }) as unknown as AuthenticatedRequest
const getRejection = (action: () => unknown): unknown => {
  try {
    action()
    return undefined
  } catch (error) {
    const { status, options } = error as Problem
    return [status, options.type]
  }
}

describe('the request limiter', () => {
  it('returns 429 while a client is at its limit, without affecting other clients', () => {
    const limitRequest = createRequestLimiter({ perClient: 2 })
    const responses = [new EventEmitter(), new EventEmitter()]
    for (const response of responses) {
      void limitRequest(createRequest('192.0.2.1', 'one'), { raw: response })
    }
    const sendAnotherRequest = () => getRejection(() => limitRequest(createRequest('192.0.2.9', 'one'), { raw: new EventEmitter() }))
    expect(sendAnotherRequest()).toEqual([429, 'too-many-requests'])
    expect(getRejection(() => limitRequest(createRequest('192.0.2.1', 'other'), { raw: new EventEmitter() }))).toBeUndefined()
    expect(getRejection(() => limitRequest(createRequest('192.0.2.1'), { raw: new EventEmitter() }))).toBeUndefined()
    responses[0]!.emit('close')
    expect(sendAnotherRequest()).toBeUndefined()
    expect(sendAnotherRequest()).toEqual([429, 'too-many-requests'])
  })

  it('returns 503 to anonymous clients once they reach their combined limit, but still accepts authenticated clients', () => {
    const limitRequest = createRequestLimiter({ perClient: 1, all: 2 })
    for (const ip of ['192.0.2.1', '2001:db8::1']) {
      void limitRequest(createRequest(ip), { raw: new EventEmitter() })
    }
    expect(getRejection(() => limitRequest(createRequest('2001:db8::2'), { raw: new EventEmitter() }))).toEqual([429, 'too-many-requests'])
    expect(getRejection(() => limitRequest(createRequest('192.0.2.3'), { raw: new EventEmitter() }))).toEqual([503, 'overloaded'])
    expect(getRejection(() => limitRequest(createRequest('192.0.2.3', 'one'), { raw: new EventEmitter() }))).toBeUndefined()
  })
})

describe('the fair scheduler', () => {
  it('alternates between clients, so that a burst from one client does not delay the others', async () => {
    const waitForTurn = createFairScheduler(0)
    const startOrder: string[] = []
    const send = async (client: string): Promise<void> => {
      await waitForTurn(client)
      startOrder.push(client)
    }
    const requests = [...Array.from({ length: 5 }, () => send('greedy')), send('a'), send('b'), send('a')]
    await nextRound()
    expect(startOrder.length).toBeLessThan(requests.length)
    await Promise.all(requests)
    expect(startOrder).toEqual(['greedy', 'a', 'b', 'greedy', 'a', 'greedy', 'greedy', 'greedy'])
  })

  it('grows the batch size when requests are fast and shrinks it when they are slow', async () => {
    let now = 0
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now)
    onTestFinished(() => clock.mockRestore())
    const waitForTurn = createFairScheduler(2)
    let startedCount = 0
    const requests = Array.from({ length: 98 }, async (_, index) => {
      await waitForTurn('a')
      startedCount += 1
      now += index < 90 ? 0.01 : 50
    })
    const batchSizes: number[] = []
    while (batchSizes.length < 10) {
      await nextRound()
      batchSizes.push(startedCount)
      startedCount = 0
    }
    await Promise.all(requests)
    expect(batchSizes).toEqual([1, 2, 4, 8, 16, 32, 32, 1, 1, 1])
  })
})
