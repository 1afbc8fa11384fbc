/** All permission scopes. `metrics:read` grants access only to `/metrics`, with the names in its labels. */
export const scopes = ['rooms:read', 'rooms:command', 'events:read', 'audit:read', 'audit:hold', 'admin', 'metrics:read'] as const
export type Scope = (typeof scopes)[number]

/** The scopes that a route requires. With an array, the credential needs all of them. With `oneOf`, it needs at least one. */
export type RequiredScopes = readonly Scope[] | { readonly oneOf: readonly [Scope, ...Scope[]] }
/** A route is either public or restricted to credentials with the required scopes. */
export type RouteAccess = 'public' | RequiredScopes

/** The identity and scopes associated with an API key or a token. */
export interface Credential {
  readonly kind: 'apiKey' | 'oidc'
  readonly id: string
  /** The person's email address, user name, or name, as the OIDC issuer gave it. It grants nothing. */
  readonly name?: string | undefined
  readonly scopes: readonly Scope[]
  /** Whether the credential may send `On-Behalf-Of`. */
  readonly mayActFor: boolean
  /** The expiry time in Unix milliseconds. API keys do not expire. */
  readonly expiresAt?: number
}

/** The credential that made a request, and the person it claims to act for. */
export interface Requester {
  readonly kind: 'apiKey' | 'oidc'
  readonly id: string
  readonly name?: string
  readonly onBehalfOf?: string
}

/** The key for a requester's scopes. It is a symbol so that the scopes are left out when the requester is serialized into an event. */
const scopesKey = Symbol('scopes')

export const attachScopes = (requester: Requester, granted: readonly Scope[]): Requester =>
  Object.defineProperty(requester, scopesKey, { value: granted })

/**
 * Checks whether the requester has a scope, for checks beyond the route's own access rule. Pass the original object from
 * `CurrentRequester`, not a copy.
 */
export const hasScope = (requester: Requester & { readonly [scopesKey]?: readonly Scope[] }, scope: Scope): boolean =>
  requester[scopesKey]?.includes(scope) ?? false
