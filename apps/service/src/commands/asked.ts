import { createParamDecorator, type ExecutionContext } from '@nestjs/common'
import { invalid, readEntityTags, readPreferences, type Authenticated } from '#platform'
import type { Requester } from '#room'
import { revisionIn } from '../rooms/present.js'

/** The options of a command: its requester, idempotency key, condition, and time to wait. */
export interface Asked {
  readonly requestedBy: Requester
  readonly idempotencyKey: string | undefined
  readonly ifMatch: readonly (number | '*')[] | undefined
  readonly waitMs: number
}
type Headers = Authenticated['headers']

const maxWaitSeconds = 30

/**
 * Reads the requester, and the headers `Idempotency-Key`, `If-Match` and `Prefer: wait=N` (seconds).
 * @throws Problem 400 naming the header; never for `Prefer`: a preference that cannot be honoured is ignored (RFC 7240).
 */
export const AskedBy = createParamDecorator((_: unknown, context: ExecutionContext): Asked => {
  const { headers, requester } = context.switchToHttp().getRequest<Authenticated>()
  const idempotencyKey = headers['idempotency-key'] as string | undefined
  if (idempotencyKey !== undefined && !/^[\x21-\x7e]{1,255}$/.test(idempotencyKey))
    throw bad('Idempotency-Key', 'must be 1 to 255 visible ASCII characters')
  const ifMatch = headers['if-match'] === undefined ? undefined : readIfMatch(headers['if-match'])
  return { requestedBy: requester!, idempotencyKey, ifMatch, waitMs: (waitIn(headers) ?? 0) * 1000 }
})

/**
 * The honoured parts of `Prefer`, for `Preference-Applied`; undefined if there are none.
 * @param status of the answer: 202 is what `respond-async` asks for.
 */
export const appliedPreferences = (headers: Headers, status: number): string | undefined => {
  const wait = waitIn(headers)
  const applied = [
    ...(status === 202 && preferencesIn(headers).has('respond-async') ? ['respond-async'] : []),
    ...(wait === undefined ? [] : [`wait=${wait}`]),
  ]
  return applied.length > 0 ? applied.join(', ') : undefined
}

const readIfMatch = (header: string): readonly (number | '*')[] => {
  const tags = readEntityTags(header)
  if (tags === undefined) throw bad('If-Match', 'must be * or entity tags in double quotes')
  if (tags === '*') return [tags]
  // A tag that we never gave out matches nothing. A weak one is ours, by way of a proxy: the number is the same room all the same.
  return tags.map((value) => revisionIn(value) ?? -1)
}

/** Node makes one text of a header that comes twice. */
const preferencesIn = ({ prefer }: Headers) => readPreferences(prefer as string | undefined)

/** Seconds. `wait` is the most that the client will wait, so one that is longer than ours is honoured by ours. */
const waitIn = (headers: Headers): number | undefined => {
  const wait = preferencesIn(headers).get('wait') ?? ''
  return /^\d+$/.test(wait) ? Math.min(Number(wait), maxWaitSeconds) : undefined
}

const bad = (header: string, message: string) => invalid(header, message, `${header} ${message}`)
