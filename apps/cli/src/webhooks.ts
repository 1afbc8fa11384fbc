import type { DeliveryAttempt } from '#feed/deliveries'
import { toSingleLine, formatTable, print, UserError } from './run-command.js'
import { createServiceClient } from './service-client.js'

/** Of `GET /v1/webhooks`, as far as it is shown. */
interface Webhook {
  readonly name: string
  readonly url: string
  readonly types: readonly string[] | null
  readonly roomId: string | null
  readonly batch: number | null
  readonly state: string
  readonly why: string | null
  readonly position: string
  readonly lag: number | null
  readonly waitingRooms: readonly Readonly<Record<'roomId' | 'position' | 'since' | 'retryAt' | 'answer', string>>[]
  readonly lastAnswers: readonly DeliveryAttempt[]
}

const behind = ({ lag }: Webhook): string => (lag === null ? 'unknown' : lag >= 10_000 ? '10000 or more' : String(lag))

const listText = (webhooks: readonly Webhook[]): string => {
  const rows = webhooks.map((webhook) => {
    const { name, state, waitingRooms, url } = webhook
    return [name, state, behind(webhook), String(waitingRooms.length), waitingRooms[0]?.answer ?? '-', url]
  })
  return formatTable(['name', 'state', 'behind', 'rooms waiting', 'failing', 'url'], rows)
}

const attemptsText = (attempts: readonly DeliveryAttempt[]): string =>
  formatTable(
    ['at', 'taken', 'events', 'ms', 'first event', 'answer'],
    attempts.map(({ at, ok, events, ms, eventId, answer }) => [at, ok ? 'yes' : 'no', String(events), String(ms), eventId, answer]),
  )

const webhookText = (webhook: Webhook): string => {
  const { name, url, types, roomId, batch, state, why, position, waitingRooms, lastAnswers } = webhook
  const pace = batch === null ? 'one at a time' : `up to ${batch} at a time`
  const lines = [
    ['name', name],
    ['url', url],
    ['events', `${types?.join(', ') ?? 'all types'}${roomId === null ? '' : ` of ${roomId}`}, ${pace}`],
    ['state', why === null ? state : `${state}: ${why}`],
    ['place', position],
    ['behind', behind(webhook)],
    ...waitingRooms.map((room) => ['waits', `${room.roomId}: ${room.answer} since ${room.since}, next attempt ${room.retryAt}`]),
  ]
  const text = lines.map(([field, value]) => `${field!.padEnd(7)}  ${toSingleLine(value!)}\n`).join('')
  return lastAnswers.length === 0 ? text : `${text}\n${attemptsText(lastAnswers)}`
}

interface Options {
  readonly service: string
  readonly keyFile: string
  readonly json?: true
}
interface SetOptions extends Options {
  readonly url: string
  readonly from: string
  readonly types?: string
  readonly room?: string
  readonly batch?: string
}

/** @returns the answer; undefined if it is empty @throws Refused with the reason that the service gives */
const ask = async <Answer>({ service, keyFile }: Options, method: string, path: string, body?: object): Promise<Answer> => {
  const { call } = createServiceClient(['--service', service], ['--key-file', keyFile], 'events:read')
  const answer = await call(path, { method, ...(body && { body: JSON.stringify(body) }) })
  if (!(answer instanceof Response)) {
    throw new UserError(answer.why)
  }
  return (answer.status === 204 ? undefined : await answer.json()) as Answer
}
const show = (options: Options, answer: unknown, text: string): void =>
  print(options.json ? `${JSON.stringify(answer, undefined, 2)}\n` : text)
const at = (name: string, more = ''): string => `/v1/webhooks/${encodeURIComponent(name)}${more}`

export const listWebhooks = async (options: Options): Promise<void> => {
  const { items } = await ask<{ items: Webhook[] }>(options, 'GET', '/v1/webhooks?limit=500')
  show(options, items, listText(items))
}

/** Sends a request that is answered with the webhook, and prints that. */
const askAndShow = async (options: Options, method: string, path: string, body?: object): Promise<void> => {
  const webhook = await ask<Webhook>(options, method, path, body)
  show(options, webhook, webhookText(webhook))
}

export const showWebhook = (name: string, options: Options) => askAndShow(options, 'GET', at(name))
export const pauseWebhook = (name: string, options: Options) => askAndShow(options, 'POST', at(name, '/pause'))
export const resumeWebhook = (name: string, options: Options) => askAndShow(options, 'POST', at(name, '/resume'))
export const seekWebhook = (name: string, to: string, options: Options) => askAndShow(options, 'POST', at(name, '/seek'), { to })

export const setWebhook = async (name: string, options: SetOptions): Promise<void> => {
  const { url, from, types, room: roomId, batch } = options
  const body = { url, from, roomId, types: types?.split(','), batch: batch === undefined ? undefined : Number(batch) }
  const webhook = await ask<Webhook & { secret?: string }>(options, 'PUT', at(name), body)
  show(options, webhook, webhookText(webhook) + (webhook.secret ? secretText(webhook.secret) + bodyText : ''))
}

const bodyText = `The body is application/cloudevents+json: Express reads it with express.raw({ type: '*/*' }), and not with express.json().\n`
const secretText = (secret: string): string => `secret   ${secret}\nThe receiver checks signatures with it. It is not shown again.\n`

export const rotateWebhookSecret = async (name: string, options: Options): Promise<void> => {
  const answer = await ask<{ secret: string }>(options, 'POST', at(name, '/secret'), {})
  show(options, answer, `${secretText(answer.secret)}The old one stays valid for 24 hours.\n`)
}

/** @returns exit code 1 if the event was not taken */
export const testWebhook = async (name: string, options: Options): Promise<number> => {
  const attempt = await ask<DeliveryAttempt>(options, 'POST', at(name, '/test'))
  show(options, attempt, `${attempt.ok ? 'Taken' : 'Not taken'}: ${attempt.answer}, after ${attempt.ms} ms\n`)
  return attempt.ok ? 0 : 1
}

export const listWebhookAttempts = async (name: string, options: Options): Promise<void> => {
  const { items } = await ask<{ items: DeliveryAttempt[] }>(options, 'GET', at(name, '/attempts'))
  show(options, items, attemptsText(items))
}

/** Skips the event that a room waits for. Default: the room that has waited longest. */
export const skipWebhookEvent = async (name: string, roomId: string | undefined, options: Options): Promise<void> => {
  const webhook = await ask<Webhook>(options, 'GET', at(name))
  const waiting = webhook.waitingRooms.find((room) => roomId === undefined || room.roomId === roomId)
  const where = roomId === undefined ? '' : ` in ${roomId}`
  if (!waiting) {
    throw new UserError(`No event is waiting${where}: 'webhooks show ${name}' lists the rooms that wait`)
  }
  const query = new URLSearchParams({ after: waiting.position, limit: '1', roomId: waiting.roomId })
  if (webhook.types) {
    query.set('types', webhook.types.join(','))
  }
  const { events } = await ask<{ events: readonly { cursor: string }[] }>(options, 'GET', `/v1/events?${query}`)
  // None: it was taken a moment ago.
  if (!events[0]) {
    return showWebhook(name, options)
  }
  await askAndShow(options, 'POST', at(name, '/skip'), { cursor: events[0].cursor })
}

export const deleteWebhook = async (name: string, options: Options): Promise<void> => {
  await ask(options, 'DELETE', at(name))
  print(`Deleted: ${name}\n`)
}
