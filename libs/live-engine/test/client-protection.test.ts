import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { ConfigurationFault, LiveEngineClient } from '#live-engine'
import { breakerFailureThreshold } from '../src/client/circuit-breaker.js'
import { startClient } from './support/client.js'
import { fail, ok, type VendorBehavior } from './support/vendor-server.js'

const gatewayDown: VendorBehavior = (response) => response.writeHead(502).end()
const destroy = (live: LiveEngineClient) => live.destroyRoom({ roomId: 'r' })
const times = <Value>(count: number, createValue: (n: number) => Value): Value[] => Array.from({ length: count }, (_, n) => createValue(n))

/**
 * Expects that no call reached the vendor before its turn. A busy machine can delay calls and make them arrive in bunches, but it cannot
 * make one early. The rate limiter's tests check the exact limit.
 */
const expectRate = (calls: readonly { readonly at: number }[], perSecond: number, startedAt: number): void =>
  expect(calls.filter(({ at }, n) => at - startedAt < (n * 1000) / perSecond)).toEqual([])

/** Starts a client whose vendor is down until `recover` is called. */
const startWithVendorDown = async (behavior: VendorBehavior = gatewayDown) => {
  let isDown = true
  const setup = await startClient([
    (response, request) =>
      isDown && typeof behavior === 'function' ? behavior(response, request) : response.end(JSON.stringify(ok({ RoomInfo: {} }))),
  ])
  return { ...setup, recover: () => (isDown = false) }
}

describe('client rate limiting', () => {
  it('sends queued calls at the allowed rate and rejects calls that do not fit in the queue', async () => {
    const notSent: string[] = []
    const { live, vendor } = await startClient([ok()], {
      rateLimit: 10,
      onNotSent: (command, cause) => void notSent.push(`${command} ${cause}`),
    })
    const startedAt = performance.now()
    // The queue must not advance while the calls are made.
    const clock = vi.spyOn(performance, 'now').mockReturnValue(startedAt)
    const calls = times(30, () => destroy(live))
    await new Promise(setImmediate)
    clock.mockRestore()
    const results = await Promise.all(calls)
    const succeeded = results.filter(({ outcome }) => outcome === 'ok')
    expect(succeeded.length).toBeGreaterThanOrEqual(19)
    expect(succeeded.length).toBeLessThanOrEqual(21)
    expect(results.find(({ outcome }) => outcome === 'held')).toMatchObject({ cause: 'busy', retryAfterMs: expect.any(Number) })
    expect(notSent).toEqual(times(30 - succeeded.length, () => 'destroy_room busy'))
    expect(vendor.calls).toHaveLength(succeeded.length)
    expectRate(vendor.calls, 10, startedAt)
  })

  it('keeps a separate queue for each API', async () => {
    const { live } = await startClient([ok()], { rateLimit: 1 })
    void times(5, () => destroy(live))
    expect(await live.changeRoomOwner({ roomId: 'r', newOwner: 'ben' })).toMatchObject({ outcome: 'ok' })
  })

  it('counts a reserved slot against the queue limit until it is used or released', async () => {
    const { live } = await startClient([ok()], { rateLimit: 1 })
    const first = await live.reserveCall('destroyRoom')
    const second = await live.reserveCall('destroyRoom')
    expect(await live.reserveCall('destroyRoom')).toMatchObject({ refused: 'busy' })
    first.permit!.release()
    expect((await live.reserveCall('destroyRoom')).permit).toBeDefined()
    expect(await live.destroyRoom({ roomId: 'r' }, second.permit)).toMatchObject({ outcome: 'ok' })
  })

  it('applies the rate limit to retries', async () => {
    const { live, vendor } = await startClient([fail(60007), ok()], { rateLimit: 1 })
    const startedAt = performance.now()
    expect(await destroy(live)).toMatchObject({ outcome: 'ok' })
    expect(vendor.calls).toHaveLength(2)
    expectRate(vendor.calls, 1, startedAt)
  })

  it('limits the room list to ten calls per second even if rateLimit is higher', async () => {
    const { live, vendor } = await startClient([ok({ RoomList: [] })], { rateLimit: 200 })
    const startedAt = performance.now()
    await Promise.all(times(15, () => live.getRoomList({ next: '', count: 20 })))
    expect(vendor.calls).toHaveLength(15)
    expectRate(vendor.calls, 10, startedAt)
  })

  it('sends a foreground read before queued background reads', async () => {
    const { live, vendor } = await startClient([ok({ RoomInfo: {} })], { rateLimit: 5 })
    const background = times(4, (n) => live.inBackground().getRoomInfo({ roomId: `background-${n}` }))
    await live.getRoomInfo({ roomId: 'asked' })
    // On a busy machine, a background read can time out in the queue.
    const heldReads = (await Promise.all(background)).filter(({ outcome }) => outcome === 'held')
    const rooms = vendor.calls.map(({ body }) => (body as { RoomId: string }).RoomId)
    expect(rooms).toHaveLength(5 - heldReads.length)
    expect(rooms.slice(0, 2)).toContain('asked')
  })
})

describe('the client, when the vendor is unreachable', () => {
  it('stops sending calls after ten failures and resumes when a read-only probe succeeds', async () => {
    const { live, vendor, recover } = await startWithVendorDown()
    for (const _ of times(breakerFailureThreshold, Number)) {
      expect(await destroy(live)).toEqual({ outcome: 'unknown', cause: 'http-502' })
    }
    expect(live.status().breaker).toBe('open')
    expect(await destroy(live)).toMatchObject({ outcome: 'held', cause: 'away', retryAfterMs: expect.any(Number) })
    expect(await live.getRoomInfo({ roomId: 'r' })).toMatchObject({ outcome: 'held', cause: 'away' })
    expect(await live.reserveCall('createRoom')).toMatchObject({ refused: 'away' })
    expect(vendor.calls).toHaveLength(breakerFailureThreshold)

    recover()
    const reservation = await live.reserveCall('createRoom')
    await new Promise((resolve) => setTimeout(resolve, reservation.refused ? Math.ceil(reservation.retryAfterMs) + 5 : 0))
    const results = await Promise.all(times(20, () => destroy(live)))
    const [probe, ...writes] = vendor.calls.slice(breakerFailureThreshold).map(({ command }) => command)
    expect(probe).toBe('get_room_info')
    expect(new Set(writes)).toEqual(new Set(['destroy_room']))
    expect(results[0]).toMatchObject({ outcome: 'ok' })
    expect(live.status().breaker).toBe('closed')
    expect(await destroy(live)).toMatchObject({ outcome: 'ok' })
  })

  it('sends one probe at a time, with increasing delays between probes', async () => {
    const { live, vendor } = await startWithVendorDown((response) => response.destroy())
    for (const _ of times(breakerFailureThreshold, Number)) {
      await destroy(live)
    }
    while (vendor.calls.length < breakerFailureThreshold + 2) {
      await Promise.all(times(10, () => destroy(live)))
      await new Promise((resolve) => setTimeout(resolve, 20))
    }
    const probes = vendor.calls.slice(breakerFailureThreshold)
    expect(probes.map(({ command }) => command)).toEqual(['get_room_info', 'get_room_info'])
    expect(probes[1]!.at - probes[0]!.at).toBeGreaterThanOrEqual(1990)
  })

  it('still sends a write if its rate limiter slot was reserved before the circuit breaker opened', async () => {
    const { live, vendor } = await startWithVendorDown()
    const { permit } = await live.reserveCall('destroyRoom')
    for (const _ of times(breakerFailureThreshold, Number)) {
      await destroy(live)
    }
    expect(live.status().breaker).toBe('open')
    expect(await live.destroyRoom({ roomId: 'r' }, permit)).toEqual({ outcome: 'unknown', cause: 'http-502' })
    expect(vendor.calls).toHaveLength(breakerFailureThreshold + 1)
  })

  it.each([
    ['rejections', fail(100004)],
    ['throttling', fail(70050)],
    ['configuration errors', fail(60010)],
    ['internal vendor errors', fail(100001)],
    ['unreadable responses', (response) => response.end('<html>')],
    ['HTTP 404', (response) => response.writeHead(404).end()],
  ] satisfies [string, VendorBehavior][])('keeps the circuit breaker closed despite repeated %s', async (_description, behavior) => {
    const { live, vendor } = await startClient([behavior])
    for (const _ of times(2 * breakerFailureThreshold, Number)) {
      await destroy(live)
    }
    expect(live.status().breaker).toBe('closed')
    expect(vendor.calls).toHaveLength(2 * breakerFailureThreshold)
  })

  it('does not count calls aborted by shutdown as vendor failures', async () => {
    const { live } = await startClient([() => {}], { timeoutMs: 60_000 })
    const calls = times(2 * breakerFailureThreshold, () => destroy(live))
    await new Promise((resolve) => setTimeout(resolve, 100))
    live.cutOff()
    await Promise.all(calls)
    expect(live.status().breaker).toBe('closed')
  })
})

describe('the client, when the vendor returns a configuration error', () => {
  it('reports each error code once without retrying, and clears the error when a call succeeds', async () => {
    const reportedFaults: ConfigurationFault[] = []
    const now = Date.parse('2026-03-26T00:00:00Z')
    const { live, vendor } = await startClient([...times(3, () => fail(70009, 'wrong key')), fail(60010), fail(60009), fail(60009), ok()], {
      now: () => now,
      onConfigurationFault: (fault) => void reportedFaults.push(fault),
    })
    for (const _ of times(6, Number)) {
      await destroy(live)
    }
    expect(vendor.calls).toHaveLength(6)
    const at = '2026-03-26T00:00:00.000Z'
    expect(reportedFaults).toEqual([
      { errorCode: 70009, errorInfo: 'wrong key', command: 'destroy_room', at },
      { errorCode: 60010, errorInfo: 'no', command: 'destroy_room', at },
      { errorCode: 60009, errorInfo: 'no', command: 'destroy_room', at },
    ])
    expect(live.status().configurationFault).toMatchObject({ errorCode: 60009 })
    await destroy(live)
    expect(live.status().configurationFault).toBeUndefined()
  })

  it('reports the same error code again after a minute', async () => {
    const reportedCodes: number[] = []
    const { live } = await startClient([fail(60020)], { onConfigurationFault: ({ errorCode }) => void reportedCodes.push(errorCode) })
    await destroy(live)
    await destroy(live)
    expect(reportedCodes).toEqual([60020])
    const realNow = performance.now.bind(performance)
    const clockSpy = vi.spyOn(performance, 'now').mockImplementation(() => realNow() + 61_000)
    onTestFinished(() => clockSpy.mockRestore())
    await destroy(live)
    expect(reportedCodes).toEqual([60020, 60020])
  })
})
