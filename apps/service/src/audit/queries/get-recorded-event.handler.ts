import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import { isRefusal, encodePosition } from '#ledger'
import type { CallbackEvidence } from '#room'
import type { JsonObject } from '#store'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { EventLookupService } from '../event-lookup.service.js'

/** @schemaName KeptEvent */
export interface StoredEvent {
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
}

export class GetRecordedEventQuery extends Query<StoredEvent | ApiErrorResult> {
  constructor(readonly eventId: string) {
    super()
  }
}

@QueryHandler(GetRecordedEventQuery)
export class GetRecordedEventHandler implements IQueryHandler<GetRecordedEventQuery> {
  constructor(private readonly eventLookup: EventLookupService) {}

  async execute({ eventId }: GetRecordedEventQuery): Promise<StoredEvent | ApiErrorResult> {
    const event = await this.eventLookup.findEvent(eventId)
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
    }
  }
}
