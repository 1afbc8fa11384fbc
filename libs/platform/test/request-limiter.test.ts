import { EventEmitter } from 'node:events'
import { setImmediate as nextRound } from 'node:timers/promises'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createFairScheduler, createRequestLimiter, type AuthenticatedRequest, type Problem } from '../src/index.js'

const from = (ip: string, id?: string) => ({ ip, ...(id && { identified: { kind: 'apiKey', id } }) }) as unknown as AuthenticatedRequest
const refusalOf = (work: () => unknown): unknown => {
  try {
    work()
    return undefined
  } catch (error) {
    const { status, options: parts } = error as Problem
    return [status, parts.type]
  }
}

describe('requests in work', () => {
  it('given a client with as many as it may have, then one more is 429, others are taken, and so is it once an answer has ended', () => {
    const admit = createRequestLimiter({ perClient: 2 })
    const answers = [new EventEmitter(), new EventEmitter()]
    for (const answer of answers) {
      void admit(from('192.0.2.1', 'one'), { raw: answer })
    }
    const again = () => refusalOf(() => admit(from('192.0.2.9', 'one'), { raw: new EventEmitter() }))
    expect(again()).toEqual([429, 'too-many-requests'])
    expect(refusalOf(() => admit(from('192.0.2.1', 'other'), { raw: new EventEmitter() }))).toBeUndefined()
    expect(refusalOf(() => admit(from('192.0.2.1'), { raw: new EventEmitter() }))).toBeUndefined()
    answers[0]!.emit('close')
    expect(again()).toBeUndefined()
    expect(again()).toEqual([429, 'too-many-requests'])
  })

  it('given addresses without a credential that have taken all there is, then more are 503, and credentials are taken', () => {
    const admit = createRequestLimiter({ perClient: 1, all: 2 })
    for (const ip of ['192.0.2.1', '2001:db8::1']) {
      void admit(from(ip), { raw: new EventEmitter() })
    }
    expect(refusalOf(() => admit(from('2001:db8::2'), { raw: new EventEmitter() }))).toEqual([429, 'too-many-requests'])
    expect(refusalOf(() => admit(from('192.0.2.3'), { raw: new EventEmitter() }))).toEqual([503, 'overloaded'])
    expect(refusalOf(() => admit(from('192.0.2.3', 'one'), { raw: new EventEmitter() }))).toBeUndefined()
  })
})

describe('turns', () => {
  it('given a client that asks for much at once, then others that come later wait for one of its turns, not for all', async () => {
    const turn = createFairScheduler(0)
    const begun: string[] = []
    const ask = async (client: string): Promise<void> => {
      await turn(client)
      begun.push(client)
    }
    const all = [...Array.from({ length: 5 }, () => ask('greedy')), ask('a'), ask('b'), ask('a')]
    await nextRound()
    expect(begun.length).toBeLessThan(all.length)
    await Promise.all(all)
    expect(begun).toEqual(['greedy', 'a', 'b', 'greedy', 'a', 'greedy', 'greedy', 'greedy'])
  })

  it('given quick requests, then more begin in each round, up to a limit; when they get slow, then one begins at a time', async () => {
    let now = 0
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now)
    onTestFinished(() => clock.mockRestore())
    const turn = createFairScheduler(2)
    let begun = 0
    const all = Array.from({ length: 98 }, async (_, index) => {
      await turn('a')
      begun += 1
      now += index < 90 ? 0.01 : 50
    })
    const rounds: number[] = []
    while (rounds.length < 10) {
      await nextRound()
      rounds.push(begun)
      begun = 0
    }
    await Promise.all(all)
    expect(rounds).toEqual([1, 2, 4, 8, 16, 32, 32, 1, 1, 1])
  })
})
