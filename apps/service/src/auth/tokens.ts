/** `CredentialResolver`: resolves an API key, access token, or session to its credential. */
export const CREDENTIAL_RESOLVER = Symbol('IDENTIFY')

/** `SessionManager`: the console's session cookies. */
export const SESSION_MANAGER = Symbol('SESSIONS')

/** `OidcSignIn`, or undefined if `OIDC_CLIENT_ID` is not set. */
export const OIDC_SIGN_IN = Symbol('OIDC_SIGN_IN')
