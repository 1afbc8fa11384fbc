import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { decodeFeedCursor, type Feed } from '#feed'
import { getWebhookSettings } from '#feed/deliveries'
import { isRefusal } from '#ledger'
import type { RecordWrite, Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { resolveCursor } from '../../feed/resolve-cursor.js'
import { FEED } from '../../feed/tokens.js'
import { WebhookRegistry } from '../webhook-registry.service.js'

/** Skips a room's undelivered events for one webhook, up to and including the event at the cursor. */
export class SkipEventCommand extends Command<ApiErrorResult | undefined> {
  constructor(
    readonly name: string,
    readonly cursor: string,
    readonly requester: Requester,
    readonly recordWrite: RecordWrite,
  ) {
    super()
  }
}

@CommandHandler(SkipEventCommand)
export class SkipEventHandler implements ICommandHandler<SkipEventCommand> {
  constructor(
    @Inject(FEED) private readonly feed: Feed,
    private readonly registry: WebhookRegistry,
  ) {}

  async execute({ name, cursor, requester, recordWrite }: SkipEventCommand): Promise<ApiErrorResult | undefined> {
    const webhook = await this.registry.findAccessible(name, requester)
    if (isRefusal(webhook)) {
      return webhook
    }
    const { types } = webhook.registration
    const { roomId } = getWebhookSettings(webhook.registration)

    const place = await resolveCursor(this.feed, cursor, 'cursor')
    if (isRefusal(place)) {
      return place
    }
    const event = decodeFeedCursor(cursor)
    if (!event) {
      return { refused: 'bad-place', field: 'cursor', problem: 'unreadable' }
    }
    if (roomId !== undefined && event.roomId !== roomId) {
      return {
        refused: 'bad-field',
        field: 'cursor',
        message: `must point to an event of room ${roomId}, because the webhook receives only that room's events`,
      }
    }
    await recordWrite()

    const skippedEvent = { stream: event.stream, revision: event.revision, position: place.position, cursor }
    const problem = await this.registry.skip(name, skippedEvent, {
      locate: async (otherCursor) => {
        const located = await this.feed.locate(otherCursor)
        return located.ok ? located.place.position : undefined
      },
      after: (position) => this.feed.readEventsAfter({ position }, { types, roomId }),
      rest: () => this.feed.readEventsAfter(place, { types, roomId: event.roomId }),
    })
    return problem && { refused: 'not-skipped', field: 'cursor', problem }
  }
}
