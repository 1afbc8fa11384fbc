import { setTimeout as delay } from 'node:timers/promises'
import { Pool } from 'undici'
import { signCallback } from '#live-engine/wire'
import { sdkAppId, token } from '../service/test-settings.js'

/** Builds the nth callback of a run. Each room is created and then changes owner repeatedly. */
export const buildLoadCallback = (rooms: number, n: number, startedAt: number) => {
  const roomId = `bench-${startedAt.toString(36)}-${n % rooms}`
  const round = Math.floor(n / rooms)
  const owner = `owner-${round}`
  const common = { Operator_Account: 'anna', EventTime: startedAt + n }
  const RoomInfo = { RoomId: roomId, RoomName: `Room ${n}`, RoomType: 'Live', Owner_Account: owner, MaxMemberCount: 50, Category: [1, 2] }
  const body =
    round === 0
      ? { CallbackCommand: 'Live.CallbackAfterCreateRoom', ...common, RoomInfo }
      : {
          CallbackCommand: 'Live.CallbackAfterChangeOwner',
          ...common,
          RoomId: roomId,
          OriginalOwner_Account: `owner-${round - 1}`,
          CurrentOwner_Account: owner,
        }
  return { roomId, body }
}

/** Calls `task` `rate` times per second without waiting for earlier calls. Returns the sorted durations in milliseconds. */
export const runAtRate = async (rate: number, seconds: number, task: () => Promise<void>): Promise<number[]> => {
  const durationsMs: number[] = []
  const pending: Promise<void>[] = []
  const startedAt = performance.now()
  const runTimedTask = async (): Promise<void> => {
    const taskStartedAt = performance.now()
    await task()
    durationsMs.push(performance.now() - taskStartedAt)
  }
  for (let startedCount = 0; startedCount < rate * seconds;) {
    for (
      const dueCount = ((performance.now() - startedAt) / 1000) * rate;
      startedCount < dueCount && startedCount < rate * seconds;
      startedCount += 1
    ) {
      pending.push(runTimedTask())
    }
    await delay(1)
  }
  await Promise.all(pending)
  return durationsMs.toSorted((a, b) => a - b)
}

export const percentile = (sorted: readonly number[], fraction: number): number =>
  sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * fraction))] ?? 0

/** Creates a client that sends signed callbacks over a pool of keep-alive connections, as the vendor does. */
export const createCallbackClient = (serviceUrl: string, connections: number, callbackPath = '/callbacks/live') => {
  const pool = new Pool(serviceUrl, { connections, pipelining: 1 })
  const requestTime = String(Math.floor(Date.now() / 1000))
  let cachedSignature = { requestTime, value: signCallback(token, requestTime) }
  return {
    /** Sends a callback and returns the ledger position at which it was recorded. */
    send: async (body: { readonly CallbackCommand: string }): Promise<string> => {
      const now = String(Math.floor(Date.now() / 1000))
      if (cachedSignature.requestTime !== now) {
        cachedSignature = { requestTime: now, value: signCallback(token, now) }
      }
      const path = `${callbackPath}?SdkAppid=${sdkAppId}&CallbackCommand=${body.CallbackCommand}&contenttype=json&ClientIP=127.0.0.1&OptPlatform=Android&RequestTime=${now}&Sign=${cachedSignature.value}`
      const response = await pool.request({
        method: 'POST',
        path,
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      })
      const text = await response.body.text()
      if (response.statusCode !== 200) {
        throw new Error(`${response.statusCode}: ${text}`)
      }
      return String(response.headers['ledger-position'])
    },
    close: () => pool.close(),
  }
}
