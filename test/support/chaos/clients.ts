import { setTimeout as delay } from 'node:timers/promises'
import { signCallback } from '#live-engine/wire'
import type { CommandKind } from '../steps.js'
import { sdkAppId, token } from '../world.js'
import type { ChaosEnvironment } from './environment.js'

/** A command from the client's point of view. It is retried with the same idempotency key. Without a key, a dropped connection ends the retries. */
export interface SentCommand {
  readonly key: string | null
  readonly kind: CommandKind
  readonly roomId: string
  readonly body: object
  readonly sentAt: number
  /** When the first attempt ended, whatever its result. */
  firstAnsweredAt?: number
  answeredAt?: number
  operationId?: string
  /** The HTTP status of each attempt, in order. 0 means that the connection failed. */
  readonly statuses: number[]
}

/** An action that a client performed directly at the vendor, bypassing the service. */
export interface VendorAction {
  readonly roomId: string
  readonly action: string
  readonly sentAt: number
}

/** How long a client keeps retrying, in milliseconds. */
const patience = 240_000

const request = (kind: CommandKind, roomId: string): readonly [method: string, path: string] => {
  const path = `/v1/rooms/${roomId}`
  switch (kind) {
    case 'create-room':
      return ['POST', '/v1/rooms']
    case 'update-room':
      return ['PATCH', path]
    case 'change-owner':
      return ['PUT', `${path}/owner`]
    case 'destroy-room':
      return ['DELETE', path]
  }
}

/** Creates clients for the service and the vendor. Commands and callbacks are retried until they are accepted. */
export const createChaosClients = (field: ChaosEnvironment) => {
  const acts: VendorAction[] = []
  const send = async (url: string, { kind, roomId, key, body }: SentCommand, wait: number) => {
    const [method, path] = request(kind, roomId)
    const withBody = kind !== 'destroy-room'
    const answer = await fetch(url + path, {
      method,
      headers: {
        Authorization: `Bearer ${field.secret}`,
        ...(key !== null && { 'Idempotency-Key': key }),
        ...(wait > 0 && { Prefer: `wait=${wait}` }),
        ...(withBody && { 'Content-Type': 'application/json' }),
      },
      ...(withBody && { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(40_000),
    })
    const { operationId } = (await answer.json()) as { operationId?: string }
    return { status: answer.status, ...(operationId !== undefined && { operationId }) }
  }

  return {
    /** Sends a command and retries after a 503. It also retries after a connection failure, but only with an idempotency key. */
    command: async (asked: SentCommand, wait = 0, to: () => string = field.next): Promise<SentCommand> => {
      for (const deadline = Date.now() + patience; Date.now() < deadline; await delay(100)) {
        const { status, operationId } = await send(to(), asked, wait).catch(() => ({ status: 0, operationId: undefined }))
        asked.statuses.push(status)
        asked.firstAnsweredAt ??= performance.now()
        if (status === 0 && asked.key === null) {
          break
        }
        if (status === 0 || status === 503) {
          continue
        }
        asked.answeredAt = performance.now()
        if (operationId !== undefined) {
          asked.operationId = operationId
        }
        break
      }
      return asked
    },
    /** Sends a callback and keeps retrying, unlike the real vendor. Returns whether it was acknowledged before the timeout. */
    callback: async (body: { readonly CallbackCommand: string }): Promise<boolean> => {
      const text = JSON.stringify(body)
      for (const deadline = Date.now() + patience; Date.now() < deadline; await delay(100)) {
        const RequestTime = String(Math.floor(Date.now() / 1000))
        const { CallbackCommand } = body
        const Sign = signCallback(token, RequestTime)
        const query = new URLSearchParams({ SdkAppid: String(sdkAppId), CallbackCommand, RequestTime, Sign })
        const status = await fetch(`${field.callbacks.url}/callbacks/live?${query}`, {
          method: 'POST',
          headers: { 'Content-Type': 'application/json' },
          body: text,
          signal: AbortSignal.timeout(20_000),
        }).then(
          async (answer) => (await answer.text(), answer.status),
          () => 0,
        )
        if (status === 200) {
          return true
        }
      }
      return false
    },
    /** Performs a client action directly at the vendor, bypassing the service. The vendor may reject it. */
    act: async (roomId: string, action: { readonly action: string; readonly [name: string]: string }): Promise<void> => {
      acts.push({ roomId, action: action.action, sentAt: performance.now() })
      const body = JSON.stringify({ account: 'administrator', roomId, ...action })
      await (await fetch(`${field.sandbox.url}/_sandbox/act`, { method: 'POST', body })).text()
    },
    acts: acts as readonly VendorAction[],
    get: async (path: string) => {
      const answer = await fetch(field.next() + path, { headers: { Authorization: `Bearer ${field.secret}` } })
      return { status: answer.status, body: JSON.parse(await answer.text()) }
    },
    reconcile: async (roomId: string): Promise<number> => {
      const headers = { Authorization: `Bearer ${field.secret}` }
      const answer = await fetch(`${field.next()}/v1/rooms/${roomId}/reconcile`, { method: 'POST', headers })
      await answer.text()
      return answer.status
    },
  }
}
export type ChaosClients = ReturnType<typeof createChaosClients>
