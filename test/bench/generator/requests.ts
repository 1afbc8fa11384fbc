import { signCallback } from '#live-engine/wire'
import { buildMemberCallback } from '../../support/steps/on-air-steps.js'
import { sdkAppId, token } from '../../support/service/test-settings.js'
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
export const createRequestSource = (workload: Workload): (() => string) => {
  let nextIndex = 'from' in workload ? workload.from : 0
  if ('series' in workload) {
    return () => formatCallbackRequest(callbackAt(workload.series, nextIndex++))
  }
  if ('viewers' in workload) {
    return () =>
      formatCallbackRequest(buildMemberCallback(`watched-${nextIndex % 200}`, 'Enter', [`${workload.viewers}-${nextIndex++}`], Date.now()))
  }
  const authorizationHeader = `Authorization: Bearer ${workload.secret}`
  if ('creates' in workload) {
    return () =>
      formatPostRequest('/v1/rooms', authorizationHeader, {
        roomId: `${workload.creates}-${nextIndex++}`,
        seatTemplate: 'Karaoke',
        owner: 'anna',
      })
  }
  const requests = workload.paths.map((path) => `GET ${path} HTTP/1.1\r\nHost: bench\r\n${authorizationHeader}\r\n\r\n`)
  return () => requests[nextIndex++ % requests.length]!
}

const formatPostRequest = (path: string, header: string, body: object): string => {
  const json = JSON.stringify(body)
  const headers = `Host: bench\r\nContent-Type: application/json\r\nContent-Length: ${Buffer.byteLength(json)}\r\n${header}`
  return `POST ${path} HTTP/1.1\r\n${headers}\r\n\r\n${json}`
}

let cachedSignature = { at: '', sign: '' }

/** Returns the signed path and query that the vendor posts a callback to. */
export const getCallbackPath = (body: { readonly CallbackCommand: string }): string => {
  const requestTime = String(Math.floor(Date.now() / 1000))
  if (cachedSignature.at !== requestTime) {
    cachedSignature = { at: requestTime, sign: signCallback(token, requestTime) }
  }
  const query = `SdkAppid=${sdkAppId}&CallbackCommand=${body.CallbackCommand}&contenttype=json&ClientIP=127.0.0.1&OptPlatform=Android`
  return `/callbacks/live?${query}&RequestTime=${requestTime}&Sign=${cachedSignature.sign}`
}

const formatCallbackRequest = (body: { readonly CallbackCommand: string }): string =>
  formatPostRequest(getCallbackPath(body), 'User-Agent: vendor', body)
