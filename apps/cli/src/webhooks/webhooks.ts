import type { DeliveryAttempt } from '#feed/deliveries'
import { toSingleLine, formatTable, print, UserError } from '../common/run-command.js'
import { createServiceClient } from '../common/service-client.js'
import { readHeadersFile } from './headers-file.js'

/** The fields of a webhook in the `GET /v1/webhooks` response that the CLI displays. */
interface Webhook {
  readonly name: string
  readonly url: string
  readonly types: readonly string[] | null
  readonly roomId: string | null
  readonly batch: number | null
  readonly headerNames: readonly string[]
  readonly state: string
  readonly why: string | null
  readonly position: string
  readonly lag: number | null
  readonly waitingRooms: readonly Readonly<Record<'roomId' | 'position' | 'since' | 'retryAt' | 'answer', string>>[]
  readonly lastAnswers: readonly DeliveryAttempt[]
}

const formatLag = ({ lag }: Webhook): string => {
  if (lag === null) {
    return 'unknown'
  }
  return lag >= 10_000 ? '10000 or more' : String(lag)
}

const formatWebhookList = (webhooks: readonly Webhook[]): string => {
  const rows = webhooks.map((webhook) => {
    const { name, state, waitingRooms, url } = webhook
    return [name, state, formatLag(webhook), String(waitingRooms.length), waitingRooms[0]?.answer ?? '-', url]
  })
  return formatTable(['name', 'state', 'lag', 'blocked rooms', 'error', 'url'], rows)
}

const formatAttempts = (attempts: readonly DeliveryAttempt[]): string =>
  formatTable(
    ['at', 'delivered', 'events', 'ms', 'first event', 'response'],
    attempts.map(({ at, ok, events, ms, eventId, answer }) => [at, ok ? 'yes' : 'no', String(events), String(ms), eventId, answer]),
  )

const formatWebhook = (webhook: Webhook): string => {
  const { name, url, types, roomId, batch, headerNames, state, why, position, waitingRooms, lastAnswers } = webhook
  const batching = batch === null ? 'one at a time' : `up to ${batch} at a time`
  const lines = [
    ['name', name],
    ['url', url],
    ['events', `${types?.join(', ') ?? 'all types'}${roomId === null ? '' : ` of ${roomId}`}, ${batching}`],
    ...(headerNames.length > 0 ? [['headers', headerNames.join(', ')]] : []),
    ['state', why === null ? state : `${state}: ${why}`],
    ['cursor', position],
    ['lag', formatLag(webhook)],
    ...waitingRooms.map((room) => ['blocked', `${room.roomId}: ${room.answer} since ${room.since}, next attempt ${room.retryAt}`]),
  ]
  const text = lines.map(([field, value]) => `${field!.padEnd(7)}  ${toSingleLine(value!)}\n`).join('')
  return lastAnswers.length === 0 ? text : `${text}\n${formatAttempts(lastAnswers)}`
}

interface WebhookOptions {
  readonly service: string
  readonly keyFile: string
  readonly json?: true
}
interface HeadersOptions extends WebhookOptions {
  readonly headersFile?: string
}
interface MoveOptions extends HeadersOptions {
  readonly url: string
}
interface SetOptions extends HeadersOptions {
  readonly url: string
  readonly from: string
  readonly types?: string
  readonly room?: string
  readonly batch?: string
}

/**
 * Calls the service and returns the response body, or undefined if it is empty.
 * @throws UserError with the service's error message
 */
const callService = async <Body>({ service, keyFile }: WebhookOptions, method: string, path: string, body?: object): Promise<Body> => {
  const { call } = createServiceClient(['--service', service], ['--key-file', keyFile], 'events:read')
  const response = await call(path, { method, ...(body && { body: JSON.stringify(body) }) })
  if (!(response instanceof Response)) {
    throw new UserError(response.message)
  }
  if (method === 'DELETE' && response.status !== 204) {
    throw new UserError(`--service: the deletion was not confirmed (HTTP ${response.status}). Check for a gateway that asks for a sign-in.`)
  }
  return (response.status === 204 ? undefined : await response.json()) as Body
}
const printResult = (options: WebhookOptions, json: unknown, text: string): void =>
  print(options.json ? `${JSON.stringify(json, undefined, 2)}\n` : text)
const webhookPath = (name: string, suffix = ''): string => `/v1/webhooks/${encodeURIComponent(name)}${suffix}`

export const listWebhooks = async (options: WebhookOptions): Promise<void> => {
  const { items } = await callService<{ items: Webhook[] }>(options, 'GET', '/v1/webhooks?limit=500')
  printResult(options, items, formatWebhookList(items))
}

/** Sends a request that returns a webhook, and prints the webhook. */
const callAndPrintWebhook = async (options: WebhookOptions, method: string, path: string, body?: object): Promise<void> => {
  const webhook = await callService<Webhook>(options, method, path, body)
  printResult(options, webhook, formatWebhook(webhook))
}

export const showWebhook = (name: string, options: WebhookOptions) => callAndPrintWebhook(options, 'GET', webhookPath(name))
export const pauseWebhook = (name: string, options: WebhookOptions) => callAndPrintWebhook(options, 'POST', webhookPath(name, '/pause'))
export const resumeWebhook = (name: string, options: WebhookOptions) => callAndPrintWebhook(options, 'POST', webhookPath(name, '/resume'))
export const seekWebhook = (name: string, to: string, options: WebhookOptions) =>
  callAndPrintWebhook(options, 'POST', webhookPath(name, '/seek'), { to })

const readHeaders = ({ headersFile }: HeadersOptions) => (headersFile === undefined ? undefined : readHeadersFile(headersFile))

/** Prints the webhook without its recent responses, because they were given to the former URL or headers. */
const printChangedTarget = (options: WebhookOptions, webhook: Webhook, summary: string): void =>
  printResult(options, webhook, `${summary}\n${formatWebhook({ ...webhook, lastAnswers: [] })}`)

export const moveWebhook = async (name: string, options: MoveOptions): Promise<void> => {
  const webhook = await callService<Webhook>(options, 'POST', webhookPath(name, '/move'), {
    url: options.url,
    headers: readHeaders(options),
  })
  printChangedTarget(options, webhook, `Moved: ${name}`)
}

export const replaceWebhookHeaders = async (name: string, options: HeadersOptions): Promise<void> => {
  const webhook = await callService<Webhook>(options, 'POST', webhookPath(name, '/headers'), { headers: readHeaders(options) })
  printChangedTarget(options, webhook, `${webhook.headerNames.length > 0 ? 'Replaced' : 'Removed'} the headers of ${name}`)
}

export const setWebhook = async (name: string, options: SetOptions): Promise<void> => {
  const { url, from, types, room: roomId, batch } = options
  const body = {
    url,
    from,
    roomId,
    types: types?.split(','),
    batch: batch === undefined ? undefined : Number(batch),
    headers: readHeaders(options),
  }
  const webhook = await callService<Webhook & { secret?: string }>(options, 'PUT', webhookPath(name), body)
  printResult(options, webhook, formatWebhook(webhook) + (webhook.secret ? formatSecret(webhook.secret) + expressHint : ''))
}

const expressHint = `Deliveries are sent as application/cloudevents+json. In Express, read them with express.raw({ type: '*/*' }), not express.json().\n`
const formatSecret = (secret: string): string =>
  `secret   ${secret}\nUse this secret to verify signatures in your receiver. It will not be shown again.\n`

export const rotateWebhookSecret = async (name: string, options: WebhookOptions): Promise<void> => {
  const result = await callService<{ secret: string }>(options, 'POST', webhookPath(name, '/secret'), {})
  printResult(options, result, `${formatSecret(result.secret)}The old secret stays valid for 24 hours.\n`)
}

/** Sends a test event. Returns exit code 1 if the delivery fails. */
export const testWebhook = async (name: string, options: WebhookOptions): Promise<number> => {
  const attempt = await callService<DeliveryAttempt>(options, 'POST', webhookPath(name, '/test'))
  printResult(options, attempt, `${attempt.ok ? 'Delivered' : 'Not delivered'}: ${attempt.answer}, after ${attempt.ms} ms\n`)
  return attempt.ok ? 0 : 1
}

export const listWebhookAttempts = async (name: string, options: WebhookOptions): Promise<void> => {
  const { items } = await callService<{ items: DeliveryAttempt[] }>(options, 'GET', webhookPath(name, '/attempts'))
  printResult(options, items, formatAttempts(items))
}

/**
 * Skips an undeliverable event so that a room's later events can be delivered. By default, picks the room that has been blocked the
 * longest.
 */
export const skipWebhookEvent = async (name: string, roomId: string | undefined, options: WebhookOptions): Promise<void> => {
  const webhook = await callService<Webhook>(options, 'GET', webhookPath(name))
  const waiting = webhook.waitingRooms.find((room) => roomId === undefined || room.roomId === roomId)
  const where = roomId === undefined ? '' : ` in ${roomId}`
  if (!waiting) {
    throw new UserError(`No event is waiting${where}. Run 'webhooks show ${name}' to list the blocked rooms.`)
  }
  const query = new URLSearchParams({ after: waiting.position, limit: '1', roomId: waiting.roomId })
  if (webhook.types) {
    query.set('types', webhook.types.join(','))
  }
  const { events } = await callService<{ events: readonly { cursor: string }[] }>(options, 'GET', `/v1/events?${query}`)
  // The event was delivered in the meantime, so there is nothing to skip.
  if (!events[0]) {
    return showWebhook(name, options)
  }
  await callAndPrintWebhook(options, 'POST', webhookPath(name, '/skip'), { cursor: events[0].cursor })
}

export const deleteWebhook = async (name: string, options: WebhookOptions): Promise<void> => {
  await callService(options, 'DELETE', webhookPath(name))
  print(`Deleted: ${name}\n`)
}
