const maxDescriptionLength = 300

interface OAuthErrorFields {
  readonly error?: unknown
  readonly error_description?: unknown
}

/** A failed request to the issuer. The message has the issuer's own reason and no secret, so it is safe to log. */
export class IssuerError extends Error {
  override readonly name = 'IssuerError'

  /**
   * @param code The OAuth error code, such as `invalid_grant`, if the issuer sent one.
   * @param status The HTTP status, if the issuer responded to a request from this service.
   */
  constructor(
    message: string,
    readonly code?: string,
    readonly status?: number,
  ) {
    super(message)
  }
}

/**
 * Converts an error of `openid-client`, whose message omits the issuer's reason, and whose cause can contain tokens.
 * @param secrets Values to mask, because some issuers quote the token that they reject.
 */
export const toIssuerError = async (thrown: unknown, secrets: readonly (string | null | undefined)[]): Promise<IssuerError> => {
  const { message, status, response, ...fields } = thrown as Error & OAuthErrorFields & { status?: number; response?: Response }
  // If the response has a WWW-Authenticate header, the library leaves its body unread.
  const { error: code, error_description: description }: OAuthErrorFields =
    'error' in fields ? fields : Object(await response?.json().catch(() => undefined))
  if (typeof code !== 'string') {
    return new IssuerError(message, undefined, status)
  }
  const reason = typeof description === 'string' ? `${code}: ${description}` : code
  const masked = secrets.reduce<string>((text, secret) => (secret ? text.replaceAll(secret, '[secret]') : text), reason)
  return new IssuerError(masked.slice(0, maxDescriptionLength), code, status)
}
