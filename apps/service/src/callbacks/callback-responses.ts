import type { FastifyReply } from 'fastify'
import { callbackAcknowledgement } from '#live-engine'
import { logFailureReason, Problem } from '#platform'

/** The HTTP response to send to the vendor. */
export interface CallbackResponse {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | Buffer
  /** Appears in the request's log line. */
  readonly failureReason?: string | undefined
}

export const sendCallbackResponse = (reply: FastifyReply, { status, headers, body, failureReason }: CallbackResponse): FastifyReply => {
  if (failureReason !== undefined) {
    logFailureReason(reply.raw, failureReason)
  }
  return reply.status(status).headers(headers).send(body)
}

/**
 * The response that tells the vendor that a callback was accepted. If the callback asks for permission (a before-hook), this response
 * allows the action.
 */
export const acknowledgment = {
  status: 200,
  headers: { 'content-type': 'application/json; charset=utf-8' },
  body: JSON.stringify(callbackAcknowledgement),
} as const

export const invalidCallbackProblem = (reason: string): Problem =>
  new Problem({ type: 'invalid-request', detail: `Invalid callback body: ${reason}.` })

export const callbacksUnavailableProblem = (inboxProblem: string, type: 'store-unavailable' | 'not-ready'): Problem =>
  new Problem({ type, detail: `The store is unavailable, and ${inboxProblem}. It is safe to retry.` })
