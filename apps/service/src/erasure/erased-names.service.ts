import { Inject, Injectable } from '@nestjs/common'
import type { RoomIndex } from '#index'
import type { Erasures } from '#ledger'
import { ROOM_INDEX } from '../infrastructure/tokens.js'
import { ERASURES } from './tokens.js'

/** Keeps a request for an erased name from writing that name back into the access log. */
@Injectable()
export class ErasedNamesService {
  constructor(
    @Inject(ERASURES) private readonly erasures: Erasures,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
  ) {}

  /** The ledger does not record who was erased. After any erasure, every unknown room ID or account may therefore be an erased one. */
  mayBeErased(name: string): boolean {
    if (!this.erasures.isAnyRecorded()) {
      return false
    }
    // An exact match is always the first search result.
    const { rooms, accounts } = this.roomIndex.search(name, 1)
    return rooms[0]?.roomId !== name && accounts[0]?.account !== name
  }
}
