import { signCallback } from '#live-engine/wire'
import { memberBody } from '../../support/on-air-steps.js'
import { sdkAppId, token } from '../../support/settings-for.js'
import { callbackAt, type CallbackSeries } from './series.js'

export type Workload =
  /** The callbacks of a series, starting at a given index. */
  | { readonly series: CallbackSeries; readonly from: number }
  /** Member callbacks in 200 rooms, each about a new viewer whose account has the given prefix. */
  | { readonly viewers: string }
  /** GET requests that cycle through a list of paths. */
  | { readonly paths: readonly string[]; readonly secret: string }
  /** Commands that create rooms with the given ID prefix. */
  | { readonly creates: string; readonly secret: string }

/** @returns a function that returns the next raw HTTP request on each call */
export const createRequestSource = (asked: Workload): (() => string) => {
  let next = 'from' in asked ? asked.from : 0
  if ('series' in asked) {
    return () => callbackRequest(callbackAt(asked.series, next++))
  }
  if ('viewers' in asked) {
    return () => callbackRequest(memberBody(`watched-${next % 200}`, 'Enter', [`${asked.viewers}-${next++}`], Date.now()))
  }
  const credential = `Authorization: Bearer ${asked.secret}`
  if ('creates' in asked) {
    return () => post('/v1/rooms', credential, { roomId: `${asked.creates}-${next++}`, seatTemplate: 'Karaoke', owner: 'anna' })
  }
  const texts = asked.paths.map((path) => `GET ${path} HTTP/1.1\r\nHost: bench\r\n${credential}\r\n\r\n`)
  return () => texts[next++ % texts.length]!
}

const post = (path: string, header: string, body: object): string => {
  const text = JSON.stringify(body)
  const headers = `Host: bench\r\nContent-Type: application/json\r\nContent-Length: ${Buffer.byteLength(text)}\r\n${header}`
  return `POST ${path} HTTP/1.1\r\n${headers}\r\n\r\n${text}`
}

let signed = { at: '', sign: '' }

/** Returns the signed path and query that the vendor posts a callback to. */
export const getCallbackPath = (body: { readonly CallbackCommand: string }): string => {
  const at = String(Math.floor(Date.now() / 1000))
  if (signed.at !== at) {
    signed = { at, sign: signCallback(token, at) }
  }
  const query = `SdkAppid=${sdkAppId}&CallbackCommand=${body.CallbackCommand}&contenttype=json&ClientIP=127.0.0.1&OptPlatform=Android`
  return `/callbacks/live?${query}&RequestTime=${at}&Sign=${signed.sign}`
}

const callbackRequest = (body: { readonly CallbackCommand: string }): string => post(getCallbackPath(body), 'User-Agent: vendor', body)
