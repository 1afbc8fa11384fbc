// The service's HTTP infrastructure, which knows nothing about rooms: authentication, request validation, problem details, settings,
// logging, metrics, and health checks. To follow a request, start with `http/request-checks.ts` and `auth/guard-routes.ts`.
// For configuration, start with `settings/load-settings.ts`.
export {
  CurrentRequester,
  AllowKeyInQuery,
  Public,
  RequireAnyScope,
  RequireScopes,
  WriteRecorder,
  type AuthenticatedRequest,
  type RecordWrite,
} from './routes/decorators.js'
export { createSessionManager, type Session, type SessionManager, type SignOutRegistry } from './auth/sessions.js'
export { SessionRenewer, type SharedGrants } from './auth/session-renewer.js'
export { createCredentialResolver, type CredentialResolver } from './auth/credential-resolver.js'
export { createFailedAuthLimiter, type FailedAuthLimiter } from './auth/failed-auth-limiter.js'
export { hasScope, scopes, type RouteAccess, type Requester, type Scope } from './routes/credential.js'
export { createAuthenticator, guardRoutes, type Authenticator, type GuardRoutesOptions } from './auth/guard-routes.js'
export { RouteFlags } from './routes/route-options.js'
export type { OidcVerifier } from './auth/oidc.js'
export type { AuthorizationCodeFlow, AuthorizationCodeFlowSecrets, SignInResult } from './auth/code-flow.js'
export { createSealedCookie, type SealedCookie } from './auth/sealed-cookie.js'
/** OIDC is loaded on demand, because few deployments use it and its dependencies are slow to load. */
export const loadAuthorizationCodeFlow = () => import('./auth/code-flow.js')
export { isIpInRanges } from './http/ip-addresses.js'
export { registerRequestChecks } from './http/request-checks.js'
export { createConnectionManager, type ConnectionManager } from './http/connections.js'
export { MaxBytes, NoControlCharacters, Optional } from './http/constraints.js'
export { matchesIfNoneMatch, parseEntityTags } from './http/entity-tags.js'
export { fastifyOptions } from './http/fastify-options.js'
export { useAbsoluteLocationHeaders } from './http/locations.js'
export { serveOpenApi } from './http/open-api.js'
export { parsePreferHeader } from './http/prefer.js'
export { getBasePath, toRedactedPath } from './routes/paths.js'
export { consoleHeaders } from './http/security-headers.js'
export { createFairScheduler, createRequestLimiter } from './http/request-limiter.js'
export { registerStrictJson } from './http/strict-json.js'
export { RouteGuard } from './http/route.guard.js'
export { validationPipe } from './http/validation.js'
export { renderMetrics } from './observability/render-metrics.js'
export { HEALTH_CHECKS, HealthController, type HealthCheck, type HealthResult } from './observability/health.js'
export {
  metricsRegistry,
  registerCounter,
  registerGauge,
  registerLabeledGauge,
  registerHistogram,
  type GaugeSample,
} from './observability/instruments.js'
export * from './injection/index.js'
export * from './logging/index.js'
export { NestLoggerAdapter } from './logging/nest-logger-adapter.js'
export { MetricsController } from './observability/metrics.js'
export { logAtDebugLevel, logFailureReason, observeRequests } from './observability/observe-requests.js'
export { createThrottledReporter } from './logging/throttled-reporter.js'
export { invalidFieldProblem, Problem, type ProblemOptions } from './problems/problem.js'
export { ProblemFilter } from './problems/problem-filter.js'
export { problemTypes, type ProblemType } from './problems/problem-types.js'
export { ProblemsController } from './problems/problems.controller.js'
export { sendProblem } from './problems/send-problem.js'
export { toProblem } from './problems/to-problem.js'
export * from './settings/index.js'
