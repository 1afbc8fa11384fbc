/** `metrics:read` opens `/metrics` where METRICS_SCOPE names it, and nothing else. */
export const scopes = ['rooms:read', 'rooms:command', 'events:read', 'audit:read', 'admin', 'metrics:read'] as const
export type Scope = (typeof scopes)[number]

/** All of these scopes, or any one of them. */
export type RequiredScopes = readonly Scope[] | { readonly oneOf: readonly [Scope, ...Scope[]] }
/**
 * Access to a route: for any client, or for one that has the scopes.
 * @schemaName Access
 */
export type RouteAccess = 'public' | RequiredScopes

/** The owner of a secret or a token, and its scopes. */
export interface Credential {
  readonly kind: 'apiKey' | 'oidc'
  readonly id: string
  readonly scopes: readonly Scope[]
  /** May name the person behind it. */
  readonly mayActFor: boolean
  /** Milliseconds since 1970; an API key has no end. */
  readonly expiresAt?: number
}

/** The requester, and the person that it says it acts for. */
export interface Requester {
  readonly kind: 'apiKey' | 'oidc'
  readonly id: string
  readonly onBehalfOf?: string
}

/** Hidden from JSON and from copies: a requester is written into events as it is. */
const granted = Symbol('scopes')

export const attachScopes = (requester: Requester, its: readonly Scope[]): Requester =>
  Object.defineProperty(requester, granted, { value: its })

/** Whether the credential of a requester, as `CurrentRequester` gives it, has a scope beyond those that the route asks for. */
export const hasScope = (requester: Requester & { readonly [granted]?: readonly Scope[] }, scope: Scope): boolean =>
  requester[granted]?.includes(scope) ?? false
