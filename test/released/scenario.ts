import { rejects } from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { onAirRoomId } from './erased-data.js'

interface Release {
  readonly url: string
  readonly sandbox: string
  readonly key: string
  /** Reads the token that signs callbacks. The sandbox saves it with its first change to a room. */
  readonly readToken: () => string
  /** The `paths` object of the release's OpenAPI description, keyed by path and then by method. */
  readonly paths: Readonly<Record<string, { readonly get?: { readonly parameters?: readonly { readonly name: string }[] } }>>
}

/** A request and the release's response to it. */
export interface RecordedResponse {
  readonly method: string
  readonly path: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: object
  readonly status: number
  readonly answer: unknown
  /** Set for responses whose values vary, so that only their shape is compared. */
  readonly isPassing?: boolean
}

/** Routes to skip: those that return non-JSON, stream forever, return prose, or count from process start. */
const skippedRoutes =
  /^\/(metrics|session|verify|asyncapi|problems$|health\/live|v1\/(callbacks|events\/stream|audit\/(evidence|export|report|public-key$)))/
/** Routes whose response values change over time. */
const volatileRoutes =
  /^\/(health|v1\/(consumers\/.*\/events|status|coverage$|keys|projections|audit\/(access-log|checkpoints)|broadcasts\/summary$))/

/**
 * Exercises a release through its API and its sandbox only. The scenario includes commands with idempotency keys and on behalf of
 * other users; lost, late, and unusual callbacks; a reused room ID; a consumer; and a webhook.
 * @returns the files to save next to the release's data: the sandbox requests, the commands with their keys, the recorded responses,
 * and the exports with the material to verify them
 */
export const runReleaseScenario = async ({ url, sandbox, key, readToken, paths }: Release): Promise<Record<string, string>> => {
  const sendRequest = async (
    method: string,
    path: string,
    body?: object,
    headers: Record<string, string> = {},
  ): Promise<RecordedResponse> => {
    const contentTypeHeader = body && { 'Content-Type': 'application/json' }
    const response = await fetch(url + path, {
      method,
      headers: { Authorization: `Bearer ${key}`, ...contentTypeHeader, ...headers },
      ...(body && { body: JSON.stringify(body) }),
    })
    const text = await response.text()
    const isJson = /[/+]json/.test(response.headers.get('Content-Type') ?? '')
    return { method, path, headers, ...(body && { body }), status: response.status, answer: isJson ? JSON.parse(text) : text }
  }
  const commands: RecordedResponse[] = []
  const sendCommand = async (method: string, path: string, body?: object, onBehalfOf?: string): Promise<void> => {
    const headers = { 'Idempotency-Key': `key-${commands.length}`, ...(onBehalfOf !== undefined && { 'On-Behalf-Of': onBehalfOf }) }
    const response = await sendRequest(method, path, body, { ...headers, Prefer: 'wait=5' })
    if (response.status >= 300) {
      throw new Error(`${method} ${path}: ${JSON.stringify(response.answer)}`)
    }
    commands.push({ ...response, headers })
  }
  const controlRequests: Pick<RecordedResponse, 'method' | 'path' | 'body'>[] = []
  const sendControlRequest = async (method: string, name: string, body: object): Promise<number> => {
    const path = `/_sandbox/${name}`
    const headers = { 'Content-Type': 'application/json' }
    const { status } = await fetch(sandbox + path, { method, headers, body: JSON.stringify(body) })
    if (status === 200) {
      controlRequests.push({ method, path, body })
    }
    return status
  }
  /** Simulates an action that a client app takes directly at the vendor. */
  const act = async (account: string, action: string, overrides: object): Promise<void> => {
    const fields = { account, roomId: 'show', ...overrides }
    if ((await sendControlRequest('POST', 'act', { ...fields, action })) !== 200) {
      throw new Error(`${account} cannot ${action}`)
    }
  }
  const sendCallback = async (name: string, body: object): Promise<void> => {
    const time = String(Math.floor(Date.now() / 1000))
    const sign = createHash('sha256')
      .update(readToken() + time)
      .digest('hex')
    const query = new URLSearchParams({ SdkAppid: '1400000000', CallbackCommand: name, contenttype: 'json', RequestTime: time, Sign: sign })
    const { status } = await sendRequest('POST', `/callbacks/live?${query}`, { CallbackCommand: name, ...body })
    if (status !== 200) {
      throw new Error(`callback ${name}: ${status}`)
    }
  }

  const showRoom = { roomId: 'show', seatTemplate: 'Karaoke', owner: 'anna' }
  await sendCommand('POST', '/v1/rooms', { ...showRoom, roomName: 'The show', reason: 'Monday' }, 'Mia Chen')
  await sendCommand('PATCH', '/v1/rooms/show', { roomName: 'The great show', category: [1, 4], notice: 'At seven' })
  // The vendor throttles the first attempt, so the key also gets the claim of a retry.
  const transfer = () => sendCommand('PUT', '/v1/rooms/show/owner', { newOwner: 'ben', reason: 'anna is ill' }, 'Mia Chen')
  await sendControlRequest('PUT', 'faults', { failWith: { code: 70050, probability: 1 } })
  await rejects(transfer, /"status":429/)
  await sendControlRequest('PUT', 'faults', {})
  await transfer()
  await sendCommand('DELETE', '/v1/rooms/show?reason=over', undefined, 'Noah')
  await sleep(1100)
  await sendCommand('POST', '/v1/rooms', { ...showRoom, owner: '144115216631667826' })
  await sendControlRequest('PUT', 'faults', { drop: 1 })
  await act('144115216631667826', 'transferOwner', { newOwner: 'carla' })
  // No callback arrives, so the service confirms this operation by querying the vendor.
  await sendCommand('PATCH', '/v1/rooms/show', { roomName: 'Unheard' }, 'Mia Chen')
  await sendControlRequest('PUT', 'faults', { delayMs: 1500 })
  await act('carla', 'rename', { roomName: 'Heard late' })
  await sendControlRequest('PUT', 'faults', { duplicate: 1 })
  await act('carla', 'rename', { roomName: 'Heard in time' })
  await act('carla', 'transferOwner', { newOwner: 'dora' })
  await sendControlRequest('PUT', 'faults', {})
  await sendCallback('Live.CallbackAfterSomethingNew', { RoomId: 'show', EventTime: Date.now() })
  await sendCallback('Live.CallbackAfterChangeOwner', { RoomId: 'show', EventTime: Date.now() })
  await sleep(2500)

  await sendRequest('PUT', '/v1/consumers/warehouse', { from: 'start' })
  const page = (await sendRequest('GET', '/v1/consumers/warehouse/events?limit=5')).answer as { cursor: string }
  await sendRequest('POST', '/v1/consumers/warehouse/ack', page)
  if ('/v1/webhooks/{name}' in paths) {
    // The webhook is paused before it has anything to deliver.
    await sendRequest('PUT', '/v1/webhooks/hook', { url: `${sandbox}/events`, from: 'now' })
    await sendRequest('POST', '/v1/webhooks/hook/pause')
  }
  const { items: entries } = (await sendRequest('GET', '/v1/rooms/show/history')).answer as {
    items: { eventId: string; recordedAt: string }[]
  }
  const { items: anomalies } = (await sendRequest('GET', '/v1/audit/anomalies')).answer as { items: { kind: string; eventIds: string[] }[] }
  const [{ kind, eventIds }] = anomalies as [{ kind: string; eventIds: string[] }]
  await sendRequest('POST', `/v1/audit/anomalies/${eventIds.at(-1)!}/reviews`, { note: 'Asked carla: it was her', kind })
  await sendRequest('GET', '/v1/consumers/warehouse/events?limit=500')

  const { items: erasures } = (await sendRequest('GET', '/v1/erasures')).answer as { items: { erasureId: string }[] }
  const pathParameters: Readonly<Record<string, string>> = {
    erasureId: erasures[0]!.erasureId,
    roomId: 'show',
    account: 'ben',
    operationId: (commands[0]!.answer as { operationId: string }).operationId,
    eventId: entries.at(-1)!.eventId,
    type: 'OwnerChanged',
    version: '1',
    slug: 'room-destroyed',
  }
  const responses: RecordedResponse[] = []
  const recordResponse = async (path: string): Promise<RecordedResponse> => {
    const response = await sendRequest('GET', path)
    if (response.status === 200) {
      responses.push({ ...response, isPassing: volatileRoutes.test(path) })
    }
    return response
  }
  for (const [route, { get }] of Object.entries(paths)) {
    if (!get || skippedRoutes.test(route)) {
      continue
    }
    const path = route.replaceAll(
      /\{(\w+)\}/g,
      (_, name: string) => pathParameters[name] ?? (route.includes('consumers') ? 'warehouse' : 'hook'),
    )
    await recordResponse(path)
    if (volatileRoutes.test(path) || !get.parameters?.some(({ name }) => name === 'limit')) {
      continue
    }
    // Record the cursors too, because they must stay valid in later versions.
    const { nextCursor, cursor = nextCursor } = (await recordResponse(`${path}?limit=1`)).answer as Record<
      string,
      string | null | undefined
    >
    if (cursor) {
      await recordResponse(`${path}?limit=2&${route === '/v1/events' ? 'after' : 'cursor'}=${encodeURIComponent(cursor)}`)
    }
  }
  const time = entries[2]!.recordedAt
  for (const suffix of ['', '/history', '/owners']) {
    for (const query of [`at=${time}`, `knownAt=${time}`]) {
      await recordResponse(`/v1/rooms/show${suffix}?${query}`)
    }
  }
  await recordResponse(`/v1/coverage?to=${time}`)
  await recordResponse('/v1/rooms/show/history?include=operations&order=desc')
  for (const by of ['owner', 'day', 'room']) {
    await recordResponse(`/v1/broadcasts/summary?by=${by}&to=${entries[0]!.recordedAt}`)
  }
  for (const suffix of ['', '/history', '/owners', '/on-air']) {
    await recordResponse(`/v1/rooms/live_erased%3A1${suffix}`)
  }
  await recordResponse(`/v1/rooms/${onAirRoomId}/on-air`)
  const onAirFeed = '/v1/events?types=SeatsChanged,PresenceChanged'
  const { events: onAirEvents } = (await recordResponse(onAirFeed)).answer as { events: { cursor: string }[] }
  for (const { cursor } of onAirEvents) {
    await recordResponse(`${onAirFeed}&limit=1&after=${encodeURIComponent(cursor)}`)
  }
  await recordResponse(`/v1/audit/anomalies?kind=${kind}`)
  await recordResponse('/v1/consumers/warehouse/events?limit=500')
  const { items: problems = [] } = (await sendRequest('GET', '/problems')).answer as { items?: { type: string }[] }
  for (const { type } of problems) {
    responses.push({ ...(await sendRequest('GET', type)), answer: {} })
  }

  const fetchText = async (path: string): Promise<string> => (await sendRequest('GET', path)).answer as string
  return {
    'commands.json': JSON.stringify(commands),
    'controls.json': JSON.stringify(controlRequests),
    'answers.json': JSON.stringify(responses),
    'checkpoint.txt': await fetchText('/v1/audit/checkpoints/latest'),
    'key.pem': await fetchText('/v1/audit/public-key'),
    'export.ndjson': await fetchText('/v1/audit/export'),
    'export-of-show.ndjson': await fetchText('/v1/audit/export?roomId=show'),
  }
}
