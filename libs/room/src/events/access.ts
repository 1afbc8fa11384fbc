/** The access log: audit reads, administrator actions, writes to webhooks, and denied writes. */
export const accessLogStream = 'auditAccess'
export const accessEventType = 'AuditAccessed'

/** In the access log, replaces an ID that the ledger does not know, and that may therefore have been erased. */
export const unknownIdPlaceholder = '[unknown]'

export const isReadMethod = (method: string): boolean => method === 'GET' || method === 'HEAD'

/** Returns true for a request that would have changed something, but whose credential was not allowed to. */
export const isDeniedWrite = (method: string, status: number | undefined): boolean => status === 403 && !isReadMethod(method)

/**
 * Returns the room ID in the path of a logged request, if its route has one.
 * @param route The route template, such as `/v1/rooms/{roomId}/owner`.
 */
export const findRoomIdInPath = (route: string, path: string): string | undefined => findPathParameter(route, path, '{roomId}')

/** Returns the name of the webhook that a logged request is about, if there is one. */
export const findWebhookInPath = (route: string, path: string): string | undefined =>
  route.startsWith('/v1/webhooks/') ? findPathParameter(route, path, '{name}') : undefined

const findPathParameter = (route: string, path: string, placeholder: string): string | undefined => {
  const segment = path.split('/')[route.split('/').indexOf(placeholder)]
  try {
    return segment === undefined ? undefined : decodeURIComponent(segment)
  } catch {
    // A long path is truncated, which can split an escape sequence.
    return segment
  }
}
