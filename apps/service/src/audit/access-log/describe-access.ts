import { unescape } from 'node:querystring'
import { getParameterKind } from '#ledger'
import type { AuthenticatedRequest } from '#platform'
import { findWebhookInPath, unknownIdPlaceholder } from '#room'

/** The details of an HTTP request that are stored in the access log. */
export interface AccessDescription {
  readonly method: string
  /** The path template, such as `/v1/rooms/{roomId}`. */
  readonly route: string
  /** The path as the client sent it. */
  readonly path: string
  readonly query: Readonly<Record<string, string>>
  /** True if any part of the request was truncated to fit the length limits. */
  readonly cut?: boolean
}

/** The query parameters that contain a room ID or an account ID. */
export const roomAndAccountParameters: readonly string[] = ['account', 'subject', 'roomId']

/** Length limits in characters. Valid requests stay far below them, and longer values are truncated. */
const maxLength = { path: 1_000, name: 100, value: 500 }
const maxParameters = 30

const redactedPlaceholder = '[redacted]'

/** Matches parameter names that look like secrets. Their values are redacted, because the access log is permanent. */
const secretParameterPattern = /token|secret|passw|authorization|credential|api[-_]?key|usersig|^(key|sign|signature)$/i

/** The cursors of these lists encode a room ID, which an erasure could not find in the access log. */
const routesWithRoomInCursor = ['/v1/audit/owner-changes', '/v1/audit/activity', '/v1/audit/anomalies', '/v1/broadcasts']

/** A denied request is not validated, so its reason can also have a name such as `Reason` or `reason[]`. */
const reasonParameterPattern = /reason/i

/** Matches a URL with or without its scheme, a header's line or value, and most signing secrets, but no valid name of a webhook. */
const urlOrSecretPattern = /[:?=+\s]|[._].*\//

/**
 * Builds the access log entry for a request. The entry has a bounded size and contains no secrets. Nor does it contain the reason of a
 * denied write, because an erasure cannot remove free text from the access log.
 */
export const describeAccess = (
  { method, url, routeOptions, query, headers }: AuthenticatedRequest,
  { isDeniedWrite = false } = {},
): AccessDescription => {
  const bearerToken = /^Bearer +(\S+)/i.exec(headers.authorization ?? '')?.[1]
  const isSecret = (name: string, value: string): boolean =>
    secretParameterPattern.test(name) || (bearerToken !== undefined && value.includes(bearerToken))

  const [sentPath = ''] = url.split(/[?#]/)
  const route = (routeOptions.url ?? '').replaceAll(/:(\w+)/g, '{$1}')
  // A webhook's routes take no query. Someone who sends one, or such a name, has probably misplaced the webhook's URL or a secret.
  const webhook = findWebhookInPath(route, sentPath)
  const path = urlOrSecretPattern.test(webhook ?? '') ? route.replace('{name}', redactedPlaceholder) : sentPath
  const loggedQuery = webhook === undefined ? (query as Readonly<Record<string, unknown>>) : {}
  // An erasure matches whole values, so each value of a repeatable parameter gets its own name: `owner`, `owner[1]`, and so on.
  const allParameters = Object.entries(loggedQuery).flatMap(([name, value]) => {
    const values = Array.isArray(value) && routeOptions.config?.repeatable?.includes(name) ? (value as unknown[]) : [value]
    return values.map((item, index) => [index === 0 ? name : `${name}[${index}]`, item] as const)
  })
  // A long list of owners must not push the period out of the entry.
  const parameters = allParameters
    .toSorted(([a], [b]) => Number(a.endsWith(']')) - Number(b.endsWith(']')))
    .slice(0, maxParameters)
    .map(([name, rawValue]) => {
      const value = String(rawValue)
      const encodesRoomId = name === 'cursor' && routesWithRoomInCursor.includes(routeOptions.url ?? '')
      const isDeniedReason = isDeniedWrite && reasonParameterPattern.test(name)
      return { name, value: isSecret(name, value) || encodesRoomId || isDeniedReason ? redactedPlaceholder : value }
    })
  const isTruncated =
    path.length > maxLength.path ||
    allParameters.length > maxParameters ||
    parameters.some(({ name, value }) => name.length > maxLength.name || value.length > maxLength.value)

  const description = {
    method,
    route,
    path: truncate(path, maxLength.path),
    query: Object.fromEntries(parameters.map(({ name, value }) => [truncate(name, maxLength.name), truncate(value, maxLength.value)])),
  }
  return isTruncated ? { ...description, cut: true } : description
}

/** Masks path and query parameters that may identify an erased account, room, or event, so that the access log does not store them again. */
export const maskErasedIdentifiers = async (
  access: AccessDescription,
  mayBeErased: (parameter: string, value: string) => Promise<boolean>,
): Promise<AccessDescription> => {
  const routeSegments = access.route.split('/')
  const pathSegments = access.path.split('/').map(async (segment, index) => {
    const parameter = /^\{(\w+)\}$/.exec(routeSegments[index] ?? '')?.[1]
    return parameter !== undefined && (await mayBeErased(parameter, unescape(segment))) ? unknownIdPlaceholder : segment
  })
  const isGrouping = (name: string): boolean => name === 'by' && getParameterKind(name, access.route) === 'other'
  const parameters = Object.entries(access.query).map(async ([name, value]): Promise<[string, string]> => [
    name,
    value !== redactedPlaceholder && !isGrouping(name) && (await mayBeErased(name, value)) ? unknownIdPlaceholder : value,
  ])
  const [maskedSegments, maskedParameters] = await Promise.all([Promise.all(pathSegments), Promise.all(parameters)])
  return { ...access, path: maskedSegments.join('/'), query: Object.fromEntries(maskedParameters) }
}

/** Shortens a string to `length`. If the cut splits a surrogate pair, `toWellFormed` replaces the leftover half. */
const truncate = (text: string, length: number): string => (text.length <= length ? text : text.slice(0, length).toWellFormed())
