import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createFailedAuthLimiter, Problem } from '../src/index.js'

const unauthorized = new Problem({ type: 'unauthorized', detail: 'No.' })

/** Creates a limiter with a fake clock. */
const setUp = () => {
  let now = 0
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now)
  onTestFinished(() => clock.mockRestore())
  const reported: string[] = []
  const limiter = createFailedAuthLimiter({ onTooMany: (client) => void reported.push(client) })
  const fail = (client = '192.0.2.1', times = 1) => Array.from({ length: times }, () => limiter.recordFailure(client, unauthorized)).at(-1)!
  return { fail, reported, advance: (ms: number) => void (now += ms) }
}

describe('the limit on failed authentication attempts', () => {
  it('returns the original error until the limit is reached, then 429 with Retry-After', () => {
    const { fail, advance } = setUp()
    expect(fail('192.0.2.1', 100)).toBe(unauthorized)
    advance(45_000)
    const { status, options } = fail()
    expect([status, options.type, options.retryAfter]).toEqual([429, 'too-many-requests', 15])
  })

  it('resets after one minute, regardless of the number of failures', () => {
    const { fail, advance } = setUp()
    fail('192.0.2.1', 1000)
    advance(60_000)
    expect(fail('192.0.2.1', 100)).toBe(unauthorized)
    expect(fail().status).toBe(429)
  })

  it('does not throttle other clients', () => {
    const { fail } = setUp()
    fail('192.0.2.1', 109)
    expect(fail('192.0.2.2')).toBe(unauthorized)
  })

  it('reports a throttled client at most once a minute', () => {
    const { fail, reported, advance } = setUp()
    fail('192.0.2.1', 500)
    expect(reported).toEqual(['192.0.2.1'])
    advance(60_000)
    fail('192.0.2.1', 500)
    expect(reported).toHaveLength(2)
  })

  it('limits memory use by evicting the client that failed least recently', () => {
    const { fail } = setUp()
    for (const client of ['192.0.2.1', '192.0.2.2']) {
      fail(client, 109)
    }
    for (let index = 1; index < 10_000; index += 1) {
      fail(`10.0.${index >> 8}.${index & 255}`)
    }
    expect(fail('192.0.2.2').status).toBe(429)
    expect(fail('192.0.2.1')).toBe(unauthorized)
  })

  it.each([
    ['2001:db8:0:1::1', '2001:db8:0:1:ffff:ffff:ffff:ffff', true],
    ['2001:db8:0:1::1', '2001:DB8:0:0001:0:0:0:9', true],
    ['2001:db8:0:1::1', '2001:db8:0:2::1', false],
    ['2001:db8::1', '2001:db8:0:0:1::', true],
    ['::1', '::2', true],
    ['fe80::1%eth0', 'fe80::2%eth0', true],
    ['::ffff:192.0.2.1', '192.0.2.1', true],
    ['::ffff:192.0.2.1', '::ffff:192.0.2.2', false],
    ['192.0.2.1', '192.0.2.2', false],
    ['unknown', 'unknown', true],
  ])('decides whether the IP addresses %s and %s count as the same client (expected: %s)', (firstIp, secondIp, isSameClient) => {
    const { fail } = setUp()
    fail(firstIp, 109)
    expect(fail(secondIp).status).toBe(isSameClient ? 429 : 401)
  })
})
