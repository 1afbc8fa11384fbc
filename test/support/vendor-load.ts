import { setTimeout as delay } from 'node:timers/promises'
import { Pool } from 'undici'
import { signCallback } from '#live-engine/wire'
import { sdkAppId, token } from './settings-for.js'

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

/** Calls `work` `rate` times per second without waiting for earlier calls. Returns the sorted durations in milliseconds. */
export const runAtRate = async (rate: number, seconds: number, work: () => Promise<void>): Promise<number[]> => {
  const took: number[] = []
  const pending: Promise<void>[] = []
  const begun = performance.now()
  const one = async (): Promise<void> => {
    const at = performance.now()
    await work()
    took.push(performance.now() - at)
  }
  for (let due = 0; due < rate * seconds;) {
    for (const now = ((performance.now() - begun) / 1000) * rate; due < now && due < rate * seconds; due += 1) {
      pending.push(one())
    }
    await delay(1)
  }
  await Promise.all(pending)
  return took.toSorted((a, b) => a - b)
}

export const percentile = (sorted: readonly number[], share: number): number =>
  sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0

/** Creates a client that sends signed callbacks over a pool of keep-alive connections, as the vendor does. */
export const createCallbackClient = (serviceUrl: string, connections: number, callbackPath = '/callbacks/live') => {
  const pool = new Pool(serviceUrl, { connections, pipelining: 1 })
  const requestTime = String(Math.floor(Date.now() / 1000))
  let sign = { requestTime, text: signCallback(token, requestTime) }
  return {
    /** Sends a callback and returns the ledger position at which it was recorded. */
    send: async (body: { readonly CallbackCommand: string }): Promise<string> => {
      const now = String(Math.floor(Date.now() / 1000))
      if (sign.requestTime !== now) {
        sign = { requestTime: now, text: signCallback(token, now) }
      }
      const path = `${callbackPath}?SdkAppid=${sdkAppId}&CallbackCommand=${body.CallbackCommand}&contenttype=json&ClientIP=127.0.0.1&OptPlatform=Android&RequestTime=${now}&Sign=${sign.text}`
      const answer = await pool.request({
        method: 'POST',
        path,
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      })
      const text = await answer.body.text()
      if (answer.statusCode !== 200) {
        throw new Error(`${answer.statusCode}: ${text}`)
      }
      return String(answer.headers['ledger-position'])
    },
    close: () => pool.close(),
  }
}
