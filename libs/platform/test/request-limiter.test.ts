import { EventEmitter } from 'node:events'
import { setImmediate as nextRound } from 'node:timers/promises'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createFairScheduler, createRequestLimiter, type AuthenticatedRequest, type Problem } from '../src/index.js'

const from = (ip: string, id?: string) => ({ ip, ...(id && { identified: { kind: 'apiKey', id } }) }) as unknown as AuthenticatedRequest
const getRejection = (work: () => unknown): unknown => {
  try {
    work()
    return undefined
  } catch (error) {
    const { status, options } = error as Problem
    return [status, options.type]
  }
}

describe('the request limiter', () => {
  it('returns 429 while a client is at its limit, without affecting other clients', () => {
    const admit = createRequestLimiter({ perClient: 2 })
    const responses = [new EventEmitter(), new EventEmitter()]
    for (const response of responses) {
      void admit(from('192.0.2.1', 'one'), { raw: response })
    }
    const again = () => getRejection(() => admit(from('192.0.2.9', 'one'), { raw: new EventEmitter() }))
    expect(again()).toEqual([429, 'too-many-requests'])
    expect(getRejection(() => admit(from('192.0.2.1', 'other'), { raw: new EventEmitter() }))).toBeUndefined()
    expect(getRejection(() => admit(from('192.0.2.1'), { raw: new EventEmitter() }))).toBeUndefined()
    responses[0]!.emit('close')
    expect(again()).toBeUndefined()
    expect(again()).toEqual([429, 'too-many-requests'])
  })

  it('returns 503 to anonymous clients once they reach their combined limit, but still accepts authenticated clients', () => {
    const admit = createRequestLimiter({ perClient: 1, all: 2 })
    for (const ip of ['192.0.2.1', '2001:db8::1']) {
      void admit(from(ip), { raw: new EventEmitter() })
    }
    expect(getRejection(() => admit(from('2001:db8::2'), { raw: new EventEmitter() }))).toEqual([429, 'too-many-requests'])
    expect(getRejection(() => admit(from('192.0.2.3'), { raw: new EventEmitter() }))).toEqual([503, 'overloaded'])
    expect(getRejection(() => admit(from('192.0.2.3', 'one'), { raw: new EventEmitter() }))).toBeUndefined()
  })
})

describe('the fair scheduler', () => {
  it('alternates between clients, so that a burst from one client does not delay the others', async () => {
    const waitForTurn = createFairScheduler(0)
    const started: string[] = []
    const send = async (client: string): Promise<void> => {
      await waitForTurn(client)
      started.push(client)
    }
    const all = [...Array.from({ length: 5 }, () => send('greedy')), send('a'), send('b'), send('a')]
    await nextRound()
    expect(started.length).toBeLessThan(all.length)
    await Promise.all(all)
    expect(started).toEqual(['greedy', 'a', 'b', 'greedy', 'a', 'greedy', 'greedy', 'greedy'])
  })

  it('grows the batch size when requests are fast and shrinks it when they are slow', async () => {
    let now = 0
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now)
    onTestFinished(() => clock.mockRestore())
    const waitForTurn = createFairScheduler(2)
    let started = 0
    const all = Array.from({ length: 98 }, async (_, index) => {
      await waitForTurn('a')
      started += 1
      now += index < 90 ? 0.01 : 50
    })
    const rounds: number[] = []
    while (rounds.length < 10) {
      await nextRound()
      rounds.push(started)
      started = 0
    }
    await Promise.all(all)
    expect(rounds).toEqual([1, 2, 4, 8, 16, 32, 32, 1, 1, 1])
  })
})
