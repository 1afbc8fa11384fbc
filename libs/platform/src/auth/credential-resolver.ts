import { invalidFieldProblem, Problem } from '../problems/problem.js'
import type { ApiKeys } from './api-keys.js'
import type { Credential } from '../routes/credential.js'
import { accessTokenParameter } from '../routes/decorators.js'
import { createFailedAuthLimiter, type FailedAuthLimiter } from './failed-auth-limiter.js'
import type { OidcVerifier } from './oidc.js'

export interface RequestCredentials {
  /** The client's IP address. */
  readonly client: string
  readonly authorization?: string | undefined
  /** The API key or token from the query string. Set only on routes with `@AllowKeyInQuery()`. */
  readonly keyInQuery?: string | undefined
  /** Looks up the session if the request has no other credential. If it throws, the error becomes the response. */
  readonly session?: (() => Promise<Credential> | undefined) | undefined
}

export interface CredentialResolverOptions {
  /** Whether routes with `@AllowKeyInQuery()` accept a credential in the query string (EVENTS_KEY_IN_QUERY). Default: false. */
  readonly keysInQuery?: boolean
  /**
   * Called when a credential is rejected, unless the client is already being rate limited. The reason contains no part of the credential.
   */
  readonly onRejected?: (reason: string, client: string) => void
}

/** Creates a function that resolves a request's API key, token, or session to a credential. */
export const createCredentialResolver = (
  apiKeys: ApiKeys | undefined,
  oidc: OidcVerifier | undefined,
  limiter: FailedAuthLimiter = createFailedAuthLimiter(),
  { keysInQuery = false, onRejected }: CredentialResolverOptions = {},
) => {
  const extractToken = ({ authorization, keyInQuery, client }: RequestCredentials): string | undefined => {
    if (keyInQuery === undefined) {
      return /^Bearer +([\x21-\x7e]+) *$/i.exec(authorization ?? '')?.[1]
    }
    if (!keysInQuery) {
      throw limiter.recordFailure(client, keyInQueryDisabledProblem())
    }
    if (authorization !== undefined) {
      throw invalidFieldProblem(accessTokenParameter, 'cannot be combined with the Authorization header')
    }
    return keyInQuery
  }

  const reject = (reason: string, client: string): Problem => {
    const unauthorized = invalidTokenProblem(reason)
    const problem = limiter.recordFailure(client, unauthorized)
    if (problem === unauthorized) {
      onRejected?.(reason, client)
    }
    return problem
  }

  /**
   * @throws Problem 401 for a missing or invalid credential, 429 after too many failures, 400 for two credentials, 503 if the token issuer
   * is unreachable, or whatever `session` throws.
   */
  return async (credentials: RequestCredentials): Promise<Credential> => {
    const { authorization, client, session } = credentials
    const token = extractToken(credentials)
    if (token === undefined) {
      if (/^Bearer +[^ ]/i.test(authorization ?? '')) {
        throw reject('The credential is malformed.', client)
      }
      const sessionCredential = authorization === undefined ? await session?.() : undefined
      if (sessionCredential) {
        return sessionCredential
      }
      const missing = new Problem({
        type: 'unauthorized',
        detail: 'Authentication is required. Send an API key or a token in the Authorization: Bearer header.',
      })
      // A missing credential does not count as a failed attempt, because health probes and signed-out browsers never send one.
      throw authorization === undefined ? missing : limiter.recordFailure(client, missing)
    }
    const apiKey = apiKeys?.verify(token)
    if (apiKey) {
      return apiKey
    }
    if (!oidc || token.split('.').length !== 3) {
      throw reject('The API key is invalid.', client)
    }
    const result = await oidc.verify(token)
    if ('refused' in result) {
      throw reject(result.refused, client)
    }
    return result
  }
}
export type CredentialResolver = ReturnType<typeof createCredentialResolver>

/** Creates a 401 problem. `reason` goes into `WWW-Authenticate` (RFC 6750, section 3), so it must not contain quotes or backslashes. */
const invalidTokenProblem = (reason: string): Problem =>
  new Problem({
    type: 'unauthorized',
    detail: reason,
    headers: { 'WWW-Authenticate': `Bearer error="invalid_token", error_description="${reason}"` },
  })

const keyInQueryDisabledProblem = (): Problem =>
  new Problem({
    type: 'unauthorized',
    detail:
      'Credentials in the query string are disabled, because URLs end up in logs. Use the Authorization header, or set EVENTS_KEY_IN_QUERY=allow.',
  })
