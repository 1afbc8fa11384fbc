import { createRootRoute, createRoute, createRouter, lazyRouteComponent, redirect } from '@tanstack/react-router'
import { basePath } from './api/client.js'
import { AppLayout, HomeRedirect } from './layout/app-layout.js'
import type { SearchParams } from './components/filters.js'
import { PageError, NotFoundPage } from './components/page.js'

const root = createRootRoute({
  component: AppLayout,
  notFoundComponent: NotFoundPage,
  validateSearch: (search): SearchParams => search as SearchParams,
})

/** Creates a route whose code is loaded on demand, as a separate chunk. */
const lazyRoute = <Path extends string, Name extends string>(
  path: Path,
  load: () => Promise<Readonly<Record<Name, () => React.ReactNode>>>,
  name: Name,
) => createRoute({ getParentRoute: () => root, path, component: lazyRouteComponent(load, name) })

const auditRoute = createRoute({
  getParentRoute: () => root,
  path: '/audit',
  component: lazyRouteComponent(() => import('./audit/audit.js'), 'AuditPage'),
  // Redirect bookmarked URLs that have anomaly filters or `#anomalies` to the anomalies page.
  beforeLoad: ({ search: { room, kind, roomId, reviewed }, location }): void => {
    if (location.hash === 'anomalies' || (!room && (kind ?? roomId ?? reviewed))) {
      throw redirect({ to: '/audit/anomalies', search: { kind, roomId, reviewed }, replace: true })
    }
  },
})

const routeTree = root.addChildren([
  createRoute({ getParentRoute: () => root, path: '/', component: HomeRedirect }),
  lazyRoute('/overview', () => import('./overview/overview.js'), 'OverviewPage'),
  lazyRoute('/rooms', () => import('./room-list/rooms.js'), 'RoomsPage'),
  lazyRoute('/rooms/$roomId', () => import('./room/room.js'), 'RoomPage'),
  lazyRoute('/broadcasts', () => import('./broadcasts/broadcasts.js'), 'BroadcastsPage'),
  lazyRoute('/operations', () => import('./operations/operations.js'), 'OperationsPage'),
  lazyRoute('/callbacks', () => import('./callbacks/callbacks.js'), 'CallbacksPage'),
  lazyRoute('/webhooks', () => import('./webhooks/webhooks.js'), 'WebhooksPage'),
  lazyRoute('/feed', () => import('./feed/feed.js'), 'FeedPage'),
  auditRoute,
  lazyRoute('/audit/owner-changes', () => import('./audit/owner-changes.js'), 'OwnerChangesPage'),
  lazyRoute('/audit/takedowns', () => import('./audit/takedowns.js'), 'TakedownsPage'),
  lazyRoute('/audit/commands', () => import('./audit/commands.js'), 'CommandsPage'),
  lazyRoute('/audit/people', () => import('./audit/people.js'), 'PeoplePage'),
  lazyRoute('/audit/evidence', () => import('./audit/evidence.js'), 'EvidencePage'),
  lazyRoute('/audit/anomalies', () => import('./audit/anomalies.js'), 'AnomaliesPage'),
  lazyRoute('/audit/integrity', () => import('./audit/ledger-integrity.js'), 'IntegrityPage'),
  lazyRoute('/audit/access-log', () => import('./audit/access-log.js'), 'AccessLogPage'),
  lazyRoute('/audit/legal-holds', () => import('./privacy/legal-holds.js'), 'LegalHoldsPage'),
  lazyRoute('/audit/erasures', () => import('./privacy/erasures.js'), 'ErasuresPage'),
  lazyRoute('/health', () => import('./health/health.js'), 'HealthPage'),
  lazyRoute('/health/production', () => import('./health/production-checklist.js'), 'ProductionChecklistPage'),
  lazyRoute('/accounts/$account', () => import('./account/account.js'), 'AccountPage'),
  lazyRoute('/events/$eventId', () => import('./events/event.js'), 'EventPage'),
  lazyRoute('/coverage', () => import('./audit/coverage.js'), 'CoveragePage'),
  lazyRoute('/keys', () => import('./keys/keys.js'), 'KeysPage'),
])

const hasStringValue = (entry: [string, unknown]): entry is [string, string] => typeof entry[1] === 'string' && entry[1] !== ''

export const router = createRouter({
  routeTree,
  basepath: basePath || '/',
  defaultPreload: 'intent',
  defaultErrorComponent: PageError,
  scrollRestoration: true,
  parseSearch: (text) => Object.fromEntries(new URLSearchParams(text)),
  stringifySearch: (search) => {
    const text = new URLSearchParams(Object.entries(search).filter(hasStringValue)).toString()
    return text && `?${text}`
  },
})

declare module '@tanstack/react-router' {
  interface Register {
    router: typeof router
  }
}
