import { Inject, Injectable } from '@nestjs/common'
import type { AccessLog, RoomLedger } from '#ledger'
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
import { accessLogStream, isReadMethod } from '#room'
import { readLastOwnEvent, type EventStore } from '#store'
import { ErasedIdentifierDetector } from '../../erasure/erased-names.service.js'
import { EVENT_STORE, ROOM_LEDGER } from '../../infrastructure/tokens.js'
import { describeAccess, maskErasedIdentifiers, roomAndAccountParameters } from './describe-access.js'
import { KeyChangeRecorder } from './key-change-recorder.service.js'
import { ACCESS_LOG } from '../tokens.js'

type AccessRecord = Parameters<AccessLog['record']>[0]

/** These status routes are not logged, because the console polls them often enough to flood the log. */
const unrecordedRoutes = ['/v1/status', '/v1/callbacks', '/v1/audit/anomalies/open']

/** The routes that the console calls automatically when a page loads. */
const consolePageRoutes = [
  '/v1/audit/anomalies',
  '/v1/audit/checkpoints',
  '/v1/audit/proofs/consistency',
  '/v1/audit/public-keys',
  '/v1/audit/restores',
  '/v1/callbacks/missing',
  '/v1/drift',
  '/v1/erasures',
  '/v1/erasures/:erasureId',
  '/v1/keys',
  '/v1/legal-holds',
  '/v1/projections',
  '/v1/quarantine',
]

/**
 * Writes an access log entry for every request that requires the `audit:read`, `audit:hold`, or `admin` scope, for every write to a
 * webhook, for every denied write, and for CSV downloads of broadcasts. Called by the route guard.
 */
@Injectable()
export class AccessRecorder implements NonNullable<GuardRoutesOptions['accessLog']> {
  readonly scopes: readonly Scope[] = ['audit:read', 'audit:hold', 'admin']
  private readonly rejectedAttempts: FailedAuthLimiter
  private readonly logger: Logger

  constructor(
    @Inject(ACCESS_LOG) private readonly accessLog: AccessLog,
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    private readonly erasedNames: ErasedIdentifierDetector,
    private readonly keyChanges: KeyChangeRecorder,
    @Inject(LOGGER) rootLogger: Logger,
  ) {
    this.logger = rootLogger.child({ context: 'audit' })
    this.rejectedAttempts = createFailedAuthLimiter({
      onTooMany: (credential) =>
        this.logger.warn(
          { credential },
          'A client keeps calling routes without the required scope. Further attempts will not be logged for the rest of this minute',
        ),
    })
  }

  /**
   * Writes a request to the access log. A read is logged with its status just before the response is sent, and any other request is
   * logged before it is handled. If logging fails, no data is returned or changed.
   * @param rejection Set if the credential is valid but the request is denied. Because entries are permanent, at most 100 rejections are
   * logged per credential per minute.
   */
  async record(request: AuthenticatedRequest, rejection?: Problem): Promise<void> {
    if (!rejection && unrecordedRoutes.includes(request.routeOptions.url!)) {
      return
    }
    const requester = request.requester ?? request.identified!
    // Stop logging rejections once the rate limit is reached. `recordFailure` signals this by returning an error other than the one it was
    // given.
    if (rejection && this.rejectedAttempts.recordFailure(`${requester.kind} ${requester.id}`, rejection) !== rejection) {
      return
    }
    const isDeniedWrite = rejection !== undefined && !isRead(request)
    const access = await this.describe(request, { isDeniedWrite })
    if (isDeniedWrite) {
      return this.recordActivity(access, 403)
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

  async recordWrite(request: AuthenticatedRequest, status?: number): Promise<void> {
    if (status === undefined) {
      // A webhook is reported if the removal of its key follows it in the log, so an earlier removal of the same ID must get there first.
      await this.keyChanges.recordNow()
    }
    try {
      await this.recordActivity(await this.describe(request), status)
    } catch (error) {
      if (status === undefined || status < 400) {
        throw error
      }
      // A rejected write changes nothing, and its own error tells the client more than a 503 would.
      this.logger.warn(
        { requestId: request.id },
        `A rejected write to a webhook may be missing from the access log: ${(error as Error).message}`,
      )
    }
  }

  private async describe(request: AuthenticatedRequest, { isDeniedWrite = false } = {}): Promise<AccessRecord> {
    return {
      requestId: request.id,
      ...(await maskErasedIdentifiers(describeAccess(request, { isDeniedWrite }), (parameter, value) =>
        this.erasedNames.mayBeErased(parameter, value, this.accessLog),
      )),
      ...(isAutomaticRead(request) && { automatic: true }),
      requestedBy: { ...(request.requester ?? request.identified!) },
    }
  }

  /** The room index lists this entry under its person, so the next query must wait for the index to have it. */
  private async recordActivity(access: AccessRecord, status: number | undefined): Promise<void> {
    await this.accessLog.record(access, status)
    const newestEntry = await readLastOwnEvent(this.store, accessLogStream)
    this.ledger.noteWrittenPosition(newestEntry?.position ?? -1n)
  }
}

const isRead = ({ method }: AuthenticatedRequest): boolean => isReadMethod(method)

/** Returns true if the console sent the request automatically. A download or a filter by room or account counts as a user's action. */
const isAutomaticRead = (request: AuthenticatedRequest): boolean => {
  // An authenticated request without an Authorization header must have used the console's session cookie.
  const isFromConsole = request.headers.authorization === undefined
  const isFiltered = roomAndAccountParameters.some((name) => name in (request.query as object))
  const isDownload = (request.query as { readonly format?: unknown }).format === 'csv'
  return isRead(request) && isFromConsole && consolePageRoutes.includes(request.routeOptions.url!) && !isFiltered && !isDownload
}
