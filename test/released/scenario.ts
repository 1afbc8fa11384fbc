import { createHash } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'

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
const unasked =
  /^\/(metrics|session|verify|asyncapi|problems$|health\/live|v1\/(callbacks|events\/stream|audit\/(export|report|public-key$)))/
/** Routes whose response values change over time. */
const passing = /^\/(health|v1\/(consumers\/.*\/events|status|keys|projections|audit\/(access-log|checkpoints)|broadcasts\/summary$))/

/**
 * Exercises a release through its API and its sandbox only. The scenario includes commands with idempotency keys and on behalf of
 * other users; lost, late, and unusual callbacks; a reused room ID; a consumer; and a webhook.
 * @returns the files to save next to the release's data: the sandbox requests, the commands with their keys, the recorded responses,
 * and the exports with the material to verify them
 */
export const runReleaseScenario = async ({ url, sandbox, key, readToken, paths }: Release): Promise<Record<string, string>> => {
  const ask = async (method: string, path: string, body?: object, headers: Record<string, string> = {}): Promise<RecordedResponse> => {
    const type = body && { 'Content-Type': 'application/json' }
    const response = await fetch(url + path, {
      method,
      headers: { Authorization: `Bearer ${key}`, ...type, ...headers },
      ...(body && { body: JSON.stringify(body) }),
    })
    const text = await response.text()
    const isJson = /[/+]json/.test(response.headers.get('Content-Type') ?? '')
    return { method, path, headers, ...(body && { body }), status: response.status, answer: isJson ? JSON.parse(text) : text }
  }
  const commands: RecordedResponse[] = []
  const command = async (method: string, path: string, body?: object, onBehalfOf?: string): Promise<void> => {
    const headers = { 'Idempotency-Key': `key-${commands.length}`, ...(onBehalfOf !== undefined && { 'On-Behalf-Of': onBehalfOf }) }
    const answer = await ask(method, path, body, { ...headers, Prefer: 'wait=5' })
    if (answer.status >= 300) {
      throw new Error(`${method} ${path}: ${JSON.stringify(answer.answer)}`)
    }
    commands.push({ ...answer, headers })
  }
  const controls: Pick<RecordedResponse, 'method' | 'path' | 'body'>[] = []
  const control = async (method: string, name: string, body: object): Promise<number> => {
    const path = `/_sandbox/${name}`
    const headers = { 'Content-Type': 'application/json' }
    const { status } = await fetch(sandbox + path, { method, headers, body: JSON.stringify(body) })
    if (status === 200) {
      controls.push({ method, path, body })
    }
    return status
  }
  /** Simulates an action that a client app takes directly at the vendor. */
  const act = async (account: string, action: string, more: object): Promise<void> => {
    const given = { account, roomId: 'show', ...more }
    // The field has two names, and each release accepts at least one of them.
    if (
      (await control('POST', 'act', { ...given, action })) !== 200 &&
      (await control('POST', 'act', { ...given, deed: action })) !== 200
    ) {
      throw new Error(`${account} cannot ${action}`)
    }
  }
  const callback = async (name: string, body: object): Promise<void> => {
    const time = String(Math.floor(Date.now() / 1000))
    const sign = createHash('sha256')
      .update(readToken() + time)
      .digest('hex')
    const query = new URLSearchParams({ SdkAppid: '1400000000', CallbackCommand: name, contenttype: 'json', RequestTime: time, Sign: sign })
    const { status } = await ask('POST', `/callbacks/live?${query}`, { CallbackCommand: name, ...body })
    if (status !== 200) {
      throw new Error(`callback ${name}: ${status}`)
    }
  }

  const show = { roomId: 'show', seatTemplate: 'Karaoke', owner: 'anna' }
  await command('POST', '/v1/rooms', { ...show, roomName: 'The show', reason: 'Monday' }, 'Mia Chen')
  await command('PATCH', '/v1/rooms/show', { roomName: 'The great show', category: [1, 4], notice: 'At seven' })
  await command('PUT', '/v1/rooms/show/owner', { newOwner: 'ben', reason: 'anna is ill' }, 'Mia Chen')
  await command('DELETE', '/v1/rooms/show?reason=over', undefined, 'Noah')
  await sleep(1100)
  await command('POST', '/v1/rooms', { ...show, owner: '144115216631667826' })
  await control('PUT', 'faults', { drop: 1 })
  await act('144115216631667826', 'transferOwner', { newOwner: 'carla' })
  // No callback arrives, so the service confirms this operation by querying the vendor.
  await command('PATCH', '/v1/rooms/show', { roomName: 'Unheard' }, 'Mia Chen')
  await control('PUT', 'faults', { delayMs: 1500 })
  await act('carla', 'rename', { roomName: 'Heard late' })
  await control('PUT', 'faults', { duplicate: 1 })
  await act('carla', 'rename', { roomName: 'Heard in time' })
  await act('carla', 'transferOwner', { newOwner: 'dora' })
  await control('PUT', 'faults', {})
  await callback('Live.CallbackAfterSomethingNew', { RoomId: 'show', EventTime: Date.now() })
  await callback('Live.CallbackAfterChangeOwner', { RoomId: 'show', EventTime: Date.now() })
  await sleep(2500)

  await ask('PUT', '/v1/consumers/warehouse', { from: 'start' })
  const page = (await ask('GET', '/v1/consumers/warehouse/events?limit=5')).answer as { cursor: string }
  await ask('POST', '/v1/consumers/warehouse/ack', page)
  if ('/v1/webhooks/{name}' in paths) {
    // Nothing listens at this address.
    await ask('PUT', '/v1/webhooks/hook', { url: 'https://127.0.0.1:9/events', from: 'now' })
    await ask('POST', '/v1/webhooks/hook/pause')
  }
  const { items: entries } = (await ask('GET', '/v1/rooms/show/history')).answer as { items: { eventId: string; recordedAt: string }[] }
  const { items: anomalies } = (await ask('GET', '/v1/audit/anomalies')).answer as { items: { kind: string; eventIds: string[] }[] }
  const [{ kind, eventIds }] = anomalies as [{ kind: string; eventIds: string[] }]
  await ask('POST', `/v1/audit/anomalies/${eventIds.at(-1)!}/reviews`, { note: 'Asked carla: it was her', kind })
  await ask('GET', '/v1/consumers/warehouse/events?limit=500')

  const { items: erasures } = (await ask('GET', '/v1/erasures')).answer as { items: { erasureId: string }[] }
  const known: Readonly<Record<string, string>> = {
    erasureId: erasures[0]!.erasureId,
    roomId: 'show',
    account: 'ben',
    operationId: (commands[0]!.answer as { operationId: string }).operationId,
    eventId: entries.at(-1)!.eventId,
    type: 'OwnerChanged',
    version: '1',
    slug: 'room-destroyed',
  }
  const answers: RecordedResponse[] = []
  const question = async (path: string): Promise<RecordedResponse> => {
    const answer = await ask('GET', path)
    if (answer.status === 200) {
      answers.push({ ...answer, isPassing: passing.test(path) })
    }
    return answer
  }
  for (const [route, { get }] of Object.entries(paths)) {
    if (!get || unasked.test(route)) {
      continue
    }
    const path = route.replaceAll(/\{(\w+)\}/g, (_, name: string) => known[name] ?? (route.includes('consumers') ? 'warehouse' : 'hook'))
    await question(path)
    if (passing.test(path) || !get.parameters?.some(({ name }) => name === 'limit')) {
      continue
    }
    // Record the cursors too, because they must stay valid in later versions.
    const { nextCursor, cursor = nextCursor } = (await question(`${path}?limit=1`)).answer as Record<string, string | null | undefined>
    if (cursor) {
      await question(`${path}?limit=2&${route === '/v1/events' ? 'after' : 'cursor'}=${encodeURIComponent(cursor)}`)
    }
  }
  const time = entries[2]!.recordedAt
  for (const part of ['', '/history', '/owners']) {
    for (const query of [`at=${time}`, `knownAt=${time}`]) {
      await question(`/v1/rooms/show${part}?${query}`)
    }
  }
  await question('/v1/rooms/show/history?include=operations&order=desc')
  for (const by of ['owner', 'day', 'room']) {
    await question(`/v1/broadcasts/summary?by=${by}&to=${entries[0]!.recordedAt}`)
  }
  for (const part of ['', '/history', '/owners']) {
    await question(`/v1/rooms/live_erased%3A1${part}`)
  }
  await question(`/v1/audit/anomalies?kind=${kind}`)
  await question('/v1/consumers/warehouse/events?limit=500')
  const { items: problems = [] } = (await ask('GET', '/problems')).answer as { items?: { type: string }[] }
  for (const { type } of problems) {
    answers.push({ ...(await ask('GET', type)), answer: {} })
  }

  const text = async (path: string): Promise<string> => (await ask('GET', path)).answer as string
  return {
    'commands.json': JSON.stringify(commands),
    'controls.json': JSON.stringify(controls),
    'answers.json': JSON.stringify(answers),
    'checkpoint.txt': await text('/v1/audit/checkpoints/latest'),
    'key.pem': await text('/v1/audit/public-key'),
    'export.ndjson': await text('/v1/audit/export'),
    'export-of-show.ndjson': await text('/v1/audit/export?roomId=show'),
  }
}
