import { Inject, Injectable } from '@nestjs/common'
import type { RoomIndex } from '#index'
import type { AccountErasureService } from '#ledger'
import { ROOM_INDEX } from '../infrastructure/tokens.js'
import { ERASURES } from './tokens.js'

/** Detects room IDs and accounts that may have been erased, so that later requests do not write them back into the access log. */
@Injectable()
export class ErasedIdentifierDetector {
  constructor(
    @Inject(ERASURES) private readonly erasures: AccountErasureService,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
  ) {}

  /** Erased IDs are not stored anywhere. After the first erasure, any unknown room or account ID is treated as possibly erased. */
  mayBeErased(name: string): boolean {
    if (!this.erasures.isAnyRecorded()) {
      return false
    }
    // An exact match is always the first search result.
    const { rooms, accounts } = this.roomIndex.search(name, 1)
    return rooms[0]?.roomId !== name && accounts[0]?.account !== name
  }
}
