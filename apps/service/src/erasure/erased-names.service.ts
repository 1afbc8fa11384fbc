import { Inject, Injectable } from '@nestjs/common'
import type { AuditLog } from '#audit'
import type { RoomIndex } from '#index'
import { getParameterKind, type AccessLog, type AccountErasureService } from '#ledger'
import { AUDIT_LOG, ROOM_INDEX } from '../infrastructure/tokens.js'
import { ERASURES } from './tokens.js'

const uuidPattern = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i

/** Detects request parameters that may have been erased, so that later requests do not write them back into the access log. */
@Injectable()
export class ErasedIdentifierDetector {
  constructor(
    @Inject(ERASURES) private readonly erasures: AccountErasureService,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    @Inject(AUDIT_LOG) private readonly auditLog: AuditLog,
  ) {}

  /**
   * Erased IDs are not stored anywhere. After the first erasure, any room, account, person, or event that the ledger does not know is
   * treated as possibly erased.
   * @param parameter the name of a path or query parameter
   * @throws StoreUnavailableError
   */
  async mayBeErased(parameter: string, value: string, accessLog: Pick<AccessLog, 'list'>): Promise<boolean> {
    if (!this.erasures.isAnyRecorded()) {
      return false
    }
    if (parameter === 'eventId' || (parameter === 'after' && uuidPattern.test(value))) {
      return this.auditLog.indexOf(value) === undefined
    }
    if (parameter === 'by' || parameter === 'onBehalfOf') {
      const page = await accessLog.list({ [parameter]: value, automatic: true, limit: 1 })
      return !('items' in page) || page.items.length === 0
    }
    const kind = getParameterKind(parameter)
    if (kind === 'other') {
      return false
    }
    // An exact match is always the first search result.
    const { rooms, accounts } = this.roomIndex.search(value, 1)
    // An erased account can equal the ID of someone else's room, and the old ID of a renamed room can equal someone else's account.
    const isKnownRoom = kind !== 'account' && rooms[0]?.roomId === value
    const isKnownAccount = kind !== 'room' && accounts[0]?.account === value
    return !isKnownRoom && !isKnownAccount
  }
}
