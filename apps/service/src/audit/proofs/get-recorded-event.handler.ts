import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import type { Deadline } from '#async'
import { isRefusal, encodePosition, type RoomLedger } from '#ledger'
import { getRoomIdOfStream, type CallbackEvidence, type Requester, type StatedReason } from '#room'
import type { JsonObject, RecordedEvent } from '#store'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ROOM_LEDGER } from '../../infrastructure/tokens.js'
import { EventLookupService } from './event-lookup.service.js'

/** @schemaName KeptEvent */
export interface StoredEvent extends StatedReason {
  readonly recordedAt: string
  /** The position of the event in the log. It can be passed as `minPosition`. */
  readonly position: string
  /** The event as it appears in an export, but without the salt used to hash it. */
  readonly content: {
    readonly id: string
    readonly stream: string
    readonly revision: number
    readonly type: string
    readonly data: JsonObject
    readonly metadata: JsonObject
  }
  /** The callback that reported the event, or null if there was none. It also appears in `content.metadata`. */
  readonly callback: CallbackEvidence | null
  /** Who requested the command that the event belongs to, if it was sent through this service. `reason` is that command's too. */
  readonly requestedBy?: Requester
}

export class GetRecordedEventQuery extends Query<StoredEvent | ApiErrorResult> {
  constructor(
    readonly eventId: string,
    readonly deadline: Deadline,
  ) {
    super()
  }
}

@QueryHandler(GetRecordedEventQuery)
export class GetRecordedEventHandler implements IQueryHandler<GetRecordedEventQuery> {
  constructor(
    private readonly eventLookup: EventLookupService,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
  ) {}

  async execute({ eventId, deadline }: GetRecordedEventQuery): Promise<StoredEvent | ApiErrorResult> {
    const event = await this.eventLookup.findEvent(eventId, deadline)
    if (isRefusal(event)) {
      return event
    }
    const { id, stream, revision, type, data, metadata } = event
    const { salt: _salt, ...metadataWithoutSalt } = metadata
    return {
      recordedAt: String(metadata['recordedAt']),
      position: encodePosition(event),
      content: { id, stream, revision, type, data, metadata: metadataWithoutSalt },
      callback: (metadata['callback'] as CallbackEvidence | undefined) ?? null,
      ...(await this.findAttribution(event)),
    }
  }

  private async findAttribution({ stream, data, metadata }: RecordedEvent) {
    const roomId = getRoomIdOfStream(stream)
    const operationId = data['operationId'] ?? metadata['operationId']
    if (roomId === undefined || typeof operationId !== 'string') {
      return {}
    }
    return this.ledger.queryTimeline(roomId, async ({ operations }) => operations.getAttribution(operationId))
  }
}
