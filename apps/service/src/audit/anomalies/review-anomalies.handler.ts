import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { Deadline } from '#async'
import type { RoomIndex } from '#index'
import { isRefusal, maxCatchUpWaitMs, type ReviewRecorder } from '#ledger'
import type { Requester } from '#platform'
import { type AnomalyKind, type Review, parseRoomStreamName, roomStreamPrefix, defaultLateCallbackMs } from '#room'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import { EventLookupService } from '../proofs/event-lookup.service.js'
import { REVIEW_RECORDER } from '../tokens.js'

export class ReviewAnomaliesCommand extends Command<readonly Review[] | ApiErrorResult> {
  constructor(
    /** The anomalies to review. Each anomaly is identified by the ID of the last event that is involved in it. */
    readonly eventIds: readonly string[],
    /** The kinds of anomalies to review. If undefined, all anomalies of the given events are reviewed. */
    readonly kinds: readonly AnomalyKind[] | undefined,
    readonly note: string,
    readonly requester: Requester,
  ) {
    super()
  }
}

@CommandHandler(ReviewAnomaliesCommand)
export class ReviewAnomaliesHandler implements ICommandHandler<ReviewAnomaliesCommand> {
  constructor(
    private readonly eventLookup: EventLookupService,
    @Inject(REVIEW_RECORDER) private readonly recordReviews: ReviewRecorder,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
  ) {}

  async execute({ eventIds, kinds, note, requester }: ReviewAnomaliesCommand): Promise<readonly Review[] | ApiErrorResult> {
    const events: { roomId: string; eventId: string }[] = []
    for (const eventId of new Set(eventIds)) {
      const event = await this.eventLookup.findEvent(eventId, new Deadline(maxCatchUpWaitMs))
      if (isRefusal(event)) {
        return event
      }
      if (!event.stream.startsWith(roomStreamPrefix)) {
        return { refused: 'no-anomaly', eventId }
      }
      events.push({ roomId: parseRoomStreamName(event.stream), eventId })
    }
    // Most kinds of anomalies are looked up in the room index, so the index must include the events under review.
    if (!(await this.roomIndex.catchUp(maxCatchUpWaitMs))) {
      return { refused: 'not-caught-up' }
    }
    // If the request names the `late-callback` kind, treat any delay as late. The reviewer may have found these anomalies with a custom
    // threshold.
    const lateMs = kinds?.includes('late-callback') ? 0 : defaultLateCallbackMs
    const reviews = await this.recordReviews({ events, kinds, note, by: requester, lateMs })
    // Wait for the room index, so that the next list of anomalies shows the reviews.
    await this.roomIndex.catchUp(maxCatchUpWaitMs)
    return reviews
  }
}
