import type { Scope } from './session.js'

const scopesByPath: Readonly<Record<string, readonly Scope[]>> = {
  '/overview': ['rooms:read'],
  '/rooms': ['rooms:read'],
  '/broadcasts': ['rooms:read'],
  '/operations': ['rooms:read'],
  '/accounts': ['rooms:read'],
  '/coverage': ['rooms:read', 'audit:read'],
  '/callbacks': ['admin'],
  '/webhooks': ['events:read', 'admin'],
  '/feed': ['events:read'],
  '/events': ['audit:read'],
  '/audit': ['audit:read'],
  '/audit/legal-holds': ['audit:read', 'audit:hold', 'admin'],
  '/audit/erasures': ['audit:read', 'admin'],
  '/health': ['admin'],
  '/keys': ['admin'],
}

/** Returns the scopes that open a page. Any one of them is enough. An unknown path has none. */
export const listPageScopes = (path: string): readonly Scope[] => scopesByPath[path] ?? scopesByPath[`/${path.split('/')[1]}`] ?? []
