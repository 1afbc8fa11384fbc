import { createParamDecorator, type ExecutionContext } from '@nestjs/common'
import type { RoomTag } from '#ledger'
import { invalidFieldProblem, parseEntityTags, parsePreferHeader, type AuthenticatedRequest, type Problem } from '#platform'
import type { Requester } from '#room'
import { parseRoomEtag } from '../common/etags.js'

/** The values that every room command reads from the request's credential and headers. */
export interface CommandContext {
  readonly requestedBy: Requester
  readonly idempotencyKey: string | undefined
  /** The room versions listed in the `If-Match` header. */
  readonly ifMatch: readonly (RoomTag | '*')[] | undefined
  /** The broadcast that must still be live. It comes from the query. */
  readonly life?: number | undefined
  /** How long the response may wait for the callback that confirms the operation. */
  readonly waitMs: number
}

type RequestHeaders = AuthenticatedRequest['headers']

const maxWaitSeconds = 30

/**
 * Injects the `CommandContext` of the request.
 * @throws Problem 400 for an invalid `Idempotency-Key` or `If-Match`. An invalid `Prefer` is ignored, as RFC 7240 requires.
 */
export const CurrentCommandContext = createParamDecorator((_: unknown, context: ExecutionContext): CommandContext => {
  const { headers, requester } = context.switchToHttp().getRequest<AuthenticatedRequest>()
  const idempotencyKey = headers['idempotency-key'] as string | undefined
  if (idempotencyKey !== undefined && !/^[\x21-\x7e]{1,255}$/.test(idempotencyKey)) {
    throw invalidHeader('Idempotency-Key', 'must be 1 to 255 visible ASCII characters')
  }
  const ifMatch = headers['if-match'] === undefined ? undefined : parseIfMatch(headers['if-match'])
  return { requestedBy: requester!, idempotencyKey, ifMatch, waitMs: (preferredWaitSeconds(headers) ?? 0) * 1000 }
})

/** Returns the `Preference-Applied` header value, or undefined if nothing in the `Prefer` header was honored. */
export const getPreferenceAppliedHeader = (headers: RequestHeaders, status: number): string | undefined => {
  const applied: string[] = []
  if (status === 202 && parsePrefer(headers).has('respond-async')) {
    applied.push('respond-async')
  }
  const waitSeconds = preferredWaitSeconds(headers)
  if (waitSeconds !== undefined) {
    applied.push(`wait=${waitSeconds}`)
  }
  return applied.length > 0 ? applied.join(', ') : undefined
}

const parseIfMatch = (header: string): readonly (RoomTag | '*')[] => {
  const tags = parseEntityTags(header)
  if (tags === undefined) {
    throw invalidHeader('If-Match', 'must be * or entity tags in double quotes')
  }
  if (tags === '*') {
    return [tags]
  }
  // An unrecognized ETag matches nothing. Weak ETags are accepted, because proxies may mark ours as weak.
  return tags.flatMap((tag) => parseRoomEtag(tag) ?? [])
}

/** Node joins repeated `Prefer` headers into one string. */
const parsePrefer = ({ prefer }: RequestHeaders) => parsePreferHeader(prefer as string | undefined)

/** A `wait` value above our maximum is capped. This still honors the preference, because `wait` is only an upper bound. */
const preferredWaitSeconds = (headers: RequestHeaders): number | undefined => {
  const wait = parsePrefer(headers).get('wait') ?? ''
  return /^\d+$/.test(wait) ? Math.min(Number(wait), maxWaitSeconds) : undefined
}

const invalidHeader = (header: string, message: string): Problem => invalidFieldProblem(header, message, `${header} ${message}`)
