import { invalidFieldProblem, Problem } from '../problems/problem.js'
import type { ApiKeys } from './api-keys.js'
import type { Credential } from './credential.js'
import { createFailedAuthLimiter, type FailedAuthLimiter } from './failed-auth-limiter.js'
import { accessTokenParameter } from './decorators.js'
import type { OidcVerifier } from './oidc.js'

/** The credentials in a request. */
export interface RequestCredentials {
  /** The address it comes from. */
  readonly client: string
  readonly authorization?: string | undefined
  /** The key in the query, on a route marked `@KeyInQuery()`. */
  readonly keyInQuery?: string | undefined
  /** The session of a request without another credential. An error that it throws is the answer. */
  readonly session?: (() => Credential | undefined) | undefined
}

export interface CredentialResolverOptions {
  /** Routes marked `@KeyInQuery()` take a credential in the query (EVENTS_KEY_IN_QUERY). Default: no. */
  readonly keysInQuery?: boolean
  /** Called with the reason when a credential is refused, unless the client gets a 429. The reason holds nothing of the credential. */
  readonly onRejected?: (reason: string, client: string) => void
}

/** Finds out whose an API key, a token or a session is. */
export const createCredentialResolver = (
  apiKeys: ApiKeys | undefined,
  oidc: OidcVerifier | undefined,
  failedAttempts: FailedAuthLimiter = createFailedAuthLimiter(),
  { keysInQuery = false, onRejected: onRefused }: CredentialResolverOptions = {},
) => {
  const tokenOf = ({ authorization, keyInQuery, client }: RequestCredentials): string | undefined => {
    if (keyInQuery === undefined) {
      return /^Bearer +([\x21-\x7e]+) *$/i.exec(authorization ?? '')?.[1]
    }
    if (!keysInQuery) {
      throw failedAttempts.recordFailure(client, notInQuery())
    }
    if (authorization !== undefined) {
      throw invalidFieldProblem(accessTokenParameter, both, `${both}: which would count?`)
    }
    return keyInQuery
  }

  /** @throws Problem 401; 429 for one bad credential too many; 400 for two credentials; 503 when the issuer of tokens cannot be asked; what `session` throws. */
  return async (shown: RequestCredentials): Promise<Credential> => {
    const { authorization, client, session } = shown
    const refuse = (reason: string): Problem => {
      const refusal = invalidToken(reason)
      const answer = failedAttempts.recordFailure(client, refusal)
      if (answer === refusal) {
        onRefused?.(reason, client)
      }
      return answer
    }
    const token = tokenOf(shown)
    if (token === undefined) {
      if (/^Bearer +[^ ]/i.test(authorization ?? '')) {
        throw refuse('The credential is malformed.')
      }
      const signedIn = authorization === undefined ? session?.() : undefined
      if (signedIn) {
        return signedIn
      }
      const missing = new Problem({ type: 'unauthorized', detail: 'Send Authorization: Bearer with an API key or a token.' })
      // A request without a credential is no failed attempt: a page before its log-in, a probe.
      throw authorization === undefined ? missing : failedAttempts.recordFailure(client, missing)
    }
    const key = apiKeys?.verify(token)
    if (key) {
      return key
    }
    if (!oidc || token.split('.').length !== 3) {
      throw refuse('The API key is not known.')
    }
    const verdict = await oidc.verify(token)
    if ('refused' in verdict) {
      throw refuse(verdict.refused)
    }
    return verdict
  }
}
export type CredentialResolver = ReturnType<typeof createCredentialResolver>

/** The header of RFC 6750, section 3. @param reason without quotes and backslashes */
const invalidToken = (reason: string): Problem =>
  new Problem({
    type: 'unauthorized',
    detail: reason,
    headers: { 'WWW-Authenticate': `Bearer error="invalid_token", error_description="${reason}"` },
  })

const notInQuery = (): Problem =>
  new Problem({
    type: 'unauthorized',
    detail: `This service takes no credential in the query, where logs would keep it, unless EVENTS_KEY_IN_QUERY=allow is set. Send Authorization: Bearer.`,
  })

const both = `${accessTokenParameter} may not come together with Authorization`
