import type { AuthorizationCodeFlow, CredentialResolver, SessionManager, SessionRenewer } from '#platform'
import { createToken } from '#platform/injection'
import type { SignInCookies } from './sign-in-cookies.js'

/** Resolves an API key, access token, or session to its credential. */
export const CREDENTIAL_RESOLVER = createToken<CredentialResolver>('CREDENTIAL_RESOLVER')

/** The console's session cookies. */
export const SESSION_MANAGER = createToken<SessionManager>('SESSION_MANAGER')

/** Undefined if `OIDC_CLIENT_ID` is not set. */
export const OIDC_SIGN_IN = createToken<OidcSignIn | undefined>('OIDC_SIGN_IN')

export interface OidcSignIn {
  readonly flow: AuthorizationCodeFlow
  readonly renewer: SessionRenewer
  readonly cookies: SignInCookies
}
