import { Inject, Injectable } from '@nestjs/common'
import type { AuditLog } from '#audit'
import type { RoomIndex } from '#index'
import { getParameterKind, type AccessLog, type AccountErasureService, type RoomLedger } from '#ledger'
import { AUDIT_LOG, ROOM_INDEX, ROOM_LEDGER } from '../infrastructure/tokens.js'
import { ERASURES } from './tokens.js'

const uuidPattern = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i
const batchWaitMs = 1_000

const isEventId = (parameter: string, value: string): boolean =>
  parameter === 'eventId' || (parameter === 'after' && uuidPattern.test(value))

/** Detects request parameters that may contain an erased ID, so that the ID is not written to the access log again. */
@Injectable()
export class ErasedIdentifierDetector {
  constructor(
    @Inject(ERASURES) private readonly erasures: AccountErasureService,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    @Inject(AUDIT_LOG) private readonly auditLog: AuditLog,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
  ) {}

  /**
   * Returns a test for the path and query parameters of one request. The test returns true if the value may be an erased ID, and can throw
   * StoreUnavailableError.
   */
  createCheck(accessLog: Pick<AccessLog, 'list'>): (parameter: string, value: string) => Promise<boolean> {
    let runningErasureCheck: Promise<(text: string) => boolean> | undefined
    return async (parameter, value) => {
      // During an erasure, the room index still has the account, so a lookup would let its name into the access log.
      if (parameter === 'requestedBy' || getParameterKind(parameter) !== 'other') {
        const isBeingErased = await (runningErasureCheck ??= this.erasures.loadRunningErasureCheck())
        if (isBeingErased(value)) {
          return true
        }
      }
      return this.mayHaveBeenErased(parameter, value, accessLog)
    }
  }

  /**
   * Erased IDs are not stored anywhere, so they cannot be looked up. Once any account has been erased, every room, account, person, or
   * event that is not in the ledger counts as possibly erased.
   */
  private async mayHaveBeenErased(parameter: string, value: string, accessLog: Pick<AccessLog, 'list'>): Promise<boolean> {
    if (!this.erasures.isAnyRecorded() || !(await this.isUnknown(parameter, value, accessLog))) {
      return false
    }
    // The read models work in batches, so they may lack an ID that was recorded a moment ago.
    if (isEventId(parameter, value)) {
      await this.auditLog.catchUp(batchWaitMs)
    } else {
      await this.roomIndex.waitFor(this.ledger.lastWrittenPosition(), batchWaitMs)
    }
    return this.isUnknown(parameter, value, accessLog)
  }

  private async isUnknown(parameter: string, value: string, accessLog: Pick<AccessLog, 'list'>): Promise<boolean> {
    if (isEventId(parameter, value)) {
      return this.auditLog.indexOf(value) === undefined
    }
    if (parameter === 'by' || parameter === 'requestedBy' || parameter === 'onBehalfOf') {
      if (this.roomIndex.isKnownPerson(value)) {
        return false
      }
      const filter = parameter === 'onBehalfOf' ? { onBehalfOf: value } : { by: value }
      const page = await accessLog.list({ ...filter, automatic: true, limit: 1 })
      return !('items' in page) || page.items.length === 0
    }
    const kind = getParameterKind(parameter)
    if (kind === 'other') {
      return false
    }
    // Match only IDs of the right kind. An erased account ID may also be the ID of an unrelated room, and vice versa.
    const isKnownRoom = kind !== 'account' && this.roomIndex.isKnownRoom(value)
    const isKnownAccount = kind !== 'room' && this.roomIndex.isKnownPerson(value)
    return !isKnownRoom && !isKnownAccount
  }
}
