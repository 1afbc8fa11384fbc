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

const canHaveName = (parameter: string): boolean => parameter === 'requestedBy' || getParameterKind(parameter) !== 'other'

type ParameterTest = (parameter: string, value: string) => Promise<boolean>

interface IdentifierCheck {
  readonly mayBeErased: ParameterTest
  /** Returns a test for the values that an erasure which has begun since `mayBeErased` may concern. */
  readonly recheck: () => Promise<ParameterTest>
}

interface ErasureState {
  readonly lastAlias: number
  readonly isBeingErased: (text: string) => boolean
}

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
   * Returns the tests for the path and query parameters of one request. They can throw StoreUnavailableError.
   * @param isRead A read searches for its values. The entry of a write must say what it was aimed at, such as a room that it would create.
   */
  createCheck(accessLog: Pick<AccessLog, 'list'>, isRead: boolean): IdentifierCheck {
    let start: Promise<ErasureState> | undefined
    const readState = async (): Promise<ErasureState> => ({
      lastAlias: await this.erasures.readLastAliasNumber(),
      isBeingErased: await this.erasures.loadRunningErasureCheck(),
    })
    return {
      mayBeErased: async (parameter, value) =>
        // During an erasure, the room index still has the account, so a lookup would let its name into the access log.
        (canHaveName(parameter) && (await (start ??= readState())).isBeingErased(value)) ||
        this.mayHaveBeenErased(parameter, value, accessLog, isRead),
      recheck: async () => {
        const [before, now] = await Promise.all([start, start && readState()])
        // The new erasure may have finished already, and then nothing says which account it was about.
        return async (parameter, value) => canHaveName(parameter) && (now!.lastAlias > before!.lastAlias || now!.isBeingErased(value))
      },
    }
  }

  /**
   * Erased IDs are not stored anywhere, so every room, account, or person that is not in the ledger counts as possibly erased. That also
   * keeps out a misspelled name, which a later erasure would not find.
   */
  private async mayHaveBeenErased(parameter: string, value: string, accessLog: Pick<AccessLog, 'list'>, isRead: boolean): Promise<boolean> {
    const isSearch = isRead && !isEventId(parameter, value)
    if (!(isSearch || this.erasures.isAnyRecorded()) || !(await this.isUnknown(parameter, value, accessLog))) {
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
