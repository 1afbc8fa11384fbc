import { Inject, Injectable } from '@nestjs/common'
import { withTimeout } from '#async'
import type { AccessLog, RoomLedger } from '#ledger'
import {
  type AuthenticatedRequest,
  createFailedAuthLimiter,
  type FailedAuthLimiter,
  LOGGER,
  type Logger,
  Problem,
  type GuardRoutesOptions,
  type Scope,
} from '#platform'
import { accessLogStream, isReadMethod } from '#room'
import { readLastOwnEvent, type EventStore } from '#store'
import { ErasedIdentifierDetector } from '../../erasure/erased-names.service.js'
import { EVENT_STORE, ROOM_LEDGER } from '../../infrastructure/tokens.js'
import { describeAccess, maskErasedIdentifiers, roomAndAccountParameters, type AccessDescription } from './describe-access.js'
import { KeyChangeRecorder } from './key-change-recorder.service.js'
import { ACCESS_LOG } from '../tokens.js'

type AccessRecord = Parameters<AccessLog['record']>[0]

/** How long the response to a rejected write waits for its entry. The attempt to write the entry continues afterward. */
const rejectedWriteTimeoutMs = 1_000

/** The limiter returns the problem that it was given until the limit is exceeded. */
const withinLimit = new Problem({ type: 'forbidden', detail: 'The request was denied or rejected.' })

/** These status routes are not logged, because the console polls them often enough to flood the log. */
const unrecordedRoutes = ['/v1/status', '/v1/status/summary', '/v1/callbacks', '/v1/audit/anomalies/open']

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
          'A client keeps sending requests that are denied or rejected. Further ones will not be logged for the rest of this minute',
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
    if (rejection && !this.countRejection(request)) {
      return
    }
    const isDeniedWrite = rejection !== undefined && !isRead(request)
    const description = describeAccess(request, { isDeniedWrite })
    if (isDeniedWrite) {
      return this.recordActivity(request, description, 403)
    }
    if (rejection || !isRead(request)) {
      return this.writeEntry(request, description, rejection?.status)
    }
    request.recordResponse = async (status) => {
      // If recording fails, the resulting error response must not try to record the access again.
      delete request.recordResponse
      return this.writeEntry(request, description, status)
    }
  }

  async recordWrite(request: AuthenticatedRequest, status?: number): Promise<void> {
    if (status === undefined) {
      // A webhook is paused if the removal of its key follows it in the log, so an earlier removal of the same ID must get there first.
      await this.keyChanges.recordNow()
      // A write that follows a rotation counts as made with the new secret, but this request may have begun before it.
      const { kind, id } = await request.reauthenticate!()
      if (kind === 'apiKey' && (await this.keyChanges.isRevokedElsewhere(id))) {
        throw new Problem({
          type: 'forbidden',
          detail:
            'Another instance has a newer secret for this API key. Use that secret, or give every instance the current keys file and restart one.',
        })
      }
    }
    const record = async (): Promise<void> => this.recordActivity(request, describeAccess(request), status)
    if (status === undefined || status < 400) {
      return record()
    }
    if (!this.countRejection(request)) {
      return
    }
    // A rejected write changes nothing, and its own error tells the client more than a 503 would.
    await withTimeout(rejectedWriteTimeoutMs, record).catch(({ message }: Error) =>
      this.logger.warn({ requestId: request.id }, `A rejected write to a webhook may be missing from the access log: ${message}`),
    )
  }

  /** Counts a denied or rejected request, and returns false if its credential has exceeded the limit for this minute. */
  private countRejection(request: AuthenticatedRequest): boolean {
    const { kind, id } = request.requester ?? request.identified!
    return this.rejectedAttempts.recordFailure(`${kind} ${id}`, withinLimit) === withinLimit
  }

  /** An erasure can begin at any time until the entry is in the store, so the entry is checked again before each attempt to write it. */
  private async writeEntry(request: AuthenticatedRequest, description: AccessDescription, status: number | undefined): Promise<void> {
    const { mayBeErased, recheck } = this.erasedNames.createCheck(this.accessLog, isRead(request))
    const masked = await maskErasedIdentifiers(description, mayBeErased)
    const toEntry = (access: AccessDescription): AccessRecord => ({
      requestId: request.id,
      ...access,
      ...(isAutomaticRead(request) && { automatic: true }),
      requestedBy: { ...(request.requester ?? request.identified!) },
    })
    await this.accessLog.record(toEntry(masked), status, async () => toEntry(await maskErasedIdentifiers(masked, await recheck())))
  }

  /** The room index lists this entry under its person, so the next query must wait for the index to have it. */
  private async recordActivity(request: AuthenticatedRequest, description: AccessDescription, status: number | undefined): Promise<void> {
    await this.writeEntry(request, description, status)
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
