import { setTimeout as delay } from 'node:timers/promises'
import type { CommandKind } from '../../support/steps/room-steps.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import type { ChaosEnvironment } from './environment.js'

/**
 * A command from the client's point of view. It is retried with the same idempotency key. Without a key, a dropped connection
 * ends the retries.
 */
export interface SentCommand {
  readonly key: string | null
  readonly kind: CommandKind
  readonly roomId: string
  readonly body: object
  readonly sentAt: number
  /** When the first attempt ended, whatever its result. */
  firstAttemptEndedAt?: number
  respondedAt?: number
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
const retryTimeoutMs = 240_000

const getRoute = (kind: CommandKind, roomId: string): readonly [method: string, path: string] => {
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
export const createChaosClients = (environment: ChaosEnvironment) => {
  const vendorActions: VendorAction[] = []
  const send = async (url: string, { kind, roomId, key, body }: SentCommand, waitSeconds: number) => {
    const [method, path] = getRoute(kind, roomId)
    const hasBody = kind !== 'destroy-room'
    const response = await fetch(url + path, {
      method,
      headers: {
        Authorization: `Bearer ${environment.secret}`,
        ...(key !== null && { 'Idempotency-Key': key }),
        ...(waitSeconds > 0 && { Prefer: `wait=${waitSeconds}` }),
        ...(hasBody && { 'Content-Type': 'application/json' }),
      },
      ...(hasBody && { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(40_000),
    })
    const { operationId } = (await response.json()) as { operationId?: string }
    return { status: response.status, ...(operationId !== undefined && { operationId }) }
  }

  return {
    /** Sends a command and retries after a 503. It also retries after a connection failure, but only with an idempotency key. */
    sendCommand: async (
      command: SentCommand,
      waitSeconds = 0,
      nextUrl: () => string = environment.nextInstanceUrl,
    ): Promise<SentCommand> => {
      for (const deadline = Date.now() + retryTimeoutMs; Date.now() < deadline; await delay(100)) {
        const { status, operationId } = await send(nextUrl(), command, waitSeconds).catch(() => ({ status: 0, operationId: undefined }))
        command.statuses.push(status)
        command.firstAttemptEndedAt ??= performance.now()
        if (status === 0 && command.key === null) {
          break
        }
        if (status === 0 || status === 503) {
          continue
        }
        command.respondedAt = performance.now()
        if (operationId !== undefined) {
          command.operationId = operationId
        }
        break
      }
      return command
    },
    /** Sends a callback and keeps retrying, unlike the real vendor. Returns whether it was acknowledged before the timeout. */
    sendCallback: async (body: { readonly CallbackCommand: string }): Promise<boolean> => {
      const text = JSON.stringify(body)
      for (const deadline = Date.now() + retryTimeoutMs; Date.now() < deadline; await delay(100)) {
        const query = buildSignedQuery({ CallbackCommand: body.CallbackCommand })
        const status = await fetch(`${environment.callbacks.url}/callbacks/live?${query}`, {
          method: 'POST',
          headers: { 'Content-Type': 'application/json' },
          body: text,
          signal: AbortSignal.timeout(20_000),
        }).then(
          async (response) => (await response.text(), response.status),
          () => 0,
        )
        if (status === 200) {
          return true
        }
      }
      return false
    },
    /** Performs a client action directly at the vendor, bypassing the service. The vendor may reject it. */
    actAtVendor: async (roomId: string, action: { readonly action: string; readonly [name: string]: string }): Promise<void> => {
      vendorActions.push({ roomId, action: action.action, sentAt: performance.now() })
      const body = JSON.stringify({ account: 'administrator', roomId, ...action })
      await (await fetch(`${environment.sandbox.url}/_sandbox/act`, { method: 'POST', body })).text()
    },
    vendorActions: vendorActions as readonly VendorAction[],
    get: async (path: string) => {
      const response = await fetch(environment.nextInstanceUrl() + path, { headers: { Authorization: `Bearer ${environment.secret}` } })
      return { status: response.status, body: JSON.parse(await response.text()) }
    },
    reconcile: async (roomId: string): Promise<number> => {
      const headers = { Authorization: `Bearer ${environment.secret}` }
      const response = await fetch(`${environment.nextInstanceUrl()}/v1/rooms/${roomId}/reconcile`, { method: 'POST', headers })
      await response.text()
      return response.status
    },
  }
}
export type ChaosClients = ReturnType<typeof createChaosClients>
