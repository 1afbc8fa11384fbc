import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { KeyedMutex } from '#async'
import { getGraceMs, reconcileRoom, type RoomLedger, type SeatCheck, type SeatCheckOutcome } from '#ledger'
import type { LiveEngineClient } from '#live-engine'
import type { Settings } from '#platform/settings'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { presentRoom, type PresentedRoom } from '../../common/room.presenter.js'
import { Clock } from '../../infrastructure/clock.js'
import { LIVE_ENGINE, ROOM_LEDGER, ROOM_MUTEX, SETTINGS } from '../../infrastructure/tokens.js'
import { SEAT_CHECK } from '../tokens.js'

/** A room after it has been compared with the vendor's current state, together with the result of the comparison. */
export type ReconciledRoom = PresentedRoom & { readonly reconciliation: Reconciliation }

interface Reconciliation {
  readonly outcome: 'adopted' | 'changed' | 'unchanged'
  /** Whether the room exists at the vendor. */
  readonly exists: boolean
  /** The events that the reconciliation check recorded. */
  readonly facts: readonly Readonly<Record<'eventId' | 'type' | 'occurredAt', string>>[]
  /**
   * The result of comparing the seats. Present only with `LIVE_RECORD_ON_AIR=true`. It is `unanswered` if the vendor did not return the
   * seats, and `skipped` if the room is not active.
   */
  readonly seats?: SeatCheckOutcome
}

export class ReconcileRoomCommand extends Command<ReconciledRoom | ApiErrorResult> {
  constructor(readonly roomId: string) {
    super()
  }
}

/** Fetches a room from the vendor and records any changes that callbacks missed. If the room is not in the ledger yet, it is added. */
@CommandHandler(ReconcileRoomCommand)
export class ReconcileRoomHandler implements ICommandHandler<ReconcileRoomCommand> {
  constructor(
    @Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    @Inject(ROOM_MUTEX) private readonly roomMutex: KeyedMutex,
    private readonly clock: Clock,
    @Inject(SETTINGS) private readonly settings: Settings,
    @Inject(SEAT_CHECK) private readonly seatCheck?: SeatCheck,
  ) {}

  async execute({ roomId }: ReconcileRoomCommand): Promise<ReconciledRoom | ApiErrorResult> {
    const { liveEngine: live, ledger, roomMutex, clock } = this
    const graceMs = getGraceMs(this.settings.confirmationTimeoutMs)
    const result = await reconcileRoom({ live, ledger, roomMutex, graceMs, now: clock.now, vendorClock: clock.vendor }, roomId)
    if (result.outcome !== 'checked') {
      return { refused: 'by-vendor', failure: result.failure }
    }
    const room = presentRoom(roomId, result.state)
    if (!room) {
      return { refused: 'room-unknown-everywhere', roomId }
    }
    const facts = result.found.map(({ id, type, metadata: { occurredAt } }) => ({ eventId: id, type, occurredAt }))
    const seats = await this.seatCheck?.check(roomId, result.state)
    const change = facts.length > 0 || seats === 'changed' ? 'changed' : 'unchanged'
    return {
      ...room,
      reconciliation: { outcome: result.adopted ? 'adopted' : change, exists: result.exists, facts, ...(seats && { seats }) },
    }
  }
}
