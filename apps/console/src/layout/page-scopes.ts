import type { Scope } from '../api/session.js'
import { menuPages } from './navigation.js'

const scopesByPath: Readonly<Record<string, readonly Scope[]>> = {
  ...Object.fromEntries(menuPages.map(({ name, scope }) => [`/${name}`, [scope]])),
  '/accounts': ['rooms:read'],
  '/coverage': ['rooms:read', 'audit:read'],
  '/events': ['audit:read'],
  '/audit/legal-holds': ['audit:read', 'audit:hold', 'admin'],
  '/audit/erasures': ['audit:read', 'admin'],
}

/** Returns the scopes that open a page. Any one of them is enough. An unknown path has none. */
export const listPageScopes = (path: string): readonly Scope[] => scopesByPath[path] ?? scopesByPath[`/${path.split('/')[1]}`] ?? []
