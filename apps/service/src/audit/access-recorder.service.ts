import { Inject, Injectable } from '@nestjs/common'
import type { AccessLog } from '#ledger'
import {
  type AuthenticatedRequest,
  createFailedAuthLimiter,
  type FailedAuthLimiter,
  LOGGER,
  type Logger,
  type Problem,
  type GuardRoutesOptions,
  type Scope,
} from '#platform'
import { ErasedNamesService } from '../erasure/erased-names.service.js'
import { describeAccess, maskErasedNames, nameParameters } from './describe-access.js'
import { ACCESS_LOG } from './tokens.js'

/** These status routes show no room or account. The console polls them every few seconds, which would bury the other entries. */
const unrecordedRoutes = ['/v1/status', '/v1/callbacks', '/v1/audit/anomalies/open']

/** The routes that the console's pages read when they open. */
const consolePageRoutes = [
  '/v1/audit/anomalies',
  '/v1/audit/checkpoints',
  '/v1/audit/proofs/consistency',
  '/v1/audit/public-keys',
  '/v1/callbacks/missing',
  '/v1/drift',
  '/v1/keys',
  '/v1/projections',
  '/v1/quarantine',
]

/** Writes every request that needs `audit:read` or `admin` to the access log. The route guard calls it. */
@Injectable()
export class AccessRecorder implements NonNullable<GuardRoutesOptions['accessLog']> {
  readonly scopes: readonly Scope[] = ['audit:read', 'admin']
  private readonly rejectedAttempts: FailedAuthLimiter

  constructor(
    @Inject(ACCESS_LOG) private readonly accessLog: AccessLog,
    private readonly erasedNames: ErasedNamesService,
    @Inject(LOGGER) rootLogger: Logger,
  ) {
    const logger = rootLogger.child({ context: 'audit' })
    this.rejectedAttempts = createFailedAuthLimiter({
      onTooMany: (credential) =>
        logger.warn(
          { credential },
          'A credential keeps calling routes outside its scopes. Further attempts in this minute are not recorded',
        ),
    })
  }

  /**
   * Records a read, with its status, before any of the response is sent. Records any other request before it is handled. This way,
   * nothing is shown or changed unless it can be recorded.
   * @param rejection Set if the credential is valid but lacks the scope. Because entries are permanent, at most 100 rejections are recorded
   * per credential per minute.
   */
  async record(request: AuthenticatedRequest, rejection?: Problem): Promise<void> {
    if (!rejection && unrecordedRoutes.includes(request.routeOptions.url!)) {
      return
    }
    const requester = request.requester ?? request.identified!
    // Once the limit is reached, `count` returns a different problem.
    if (rejection && this.rejectedAttempts.recordFailure(`${requester.kind} ${requester.id}`, rejection) !== rejection) {
      return
    }
    const access = {
      requestId: request.id,
      ...maskErasedNames(describeAccess(request), (name) => this.erasedNames.mayBeErased(name)),
      ...(isAutomaticRead(request) && { automatic: true }),
      requestedBy: { ...requester },
    }
    if (rejection || !isRead(request)) {
      return this.accessLog.record(access, rejection?.status)
    }
    request.recordResponse = (status) => {
      // If recording fails, the resulting error response must not try to record the access again.
      delete request.recordResponse
      return this.accessLog.record(access, status)
    }
  }
}

const isRead = ({ method }: AuthenticatedRequest): boolean => method === 'GET' || method === 'HEAD'

/** Returns true if a console page made the request on its own. A filter by room or account means that a person asked for it. */
const isAutomaticRead = (request: AuthenticatedRequest): boolean => {
  // Only a browser that is signed in to the console gets here without an Authorization header.
  const isFromConsole = request.headers.authorization === undefined
  const isFiltered = nameParameters.some((name) => name in (request.query as object))
  return isRead(request) && isFromConsole && consolePageRoutes.includes(request.routeOptions.url!) && !isFiltered
}
