import { Inject, Injectable } from '@nestjs/common'
import type { ConsumerStore, Feed, ConsumerProgressResult, FeedLocation } from '#feed'
import type { ApiErrorResult } from '../common/errors/refusals.js'
import { SubscriberRegistry } from './subscriber-registry.js'
import { FEED, FEED_CONSUMERS } from './tokens.js'

export type ConsumerPosition = Readonly<Record<'name' | 'position' | 'delivered', string>>

/** Manages named consumers. These are clients that pull events from the feed and let the service store their position. */
@Injectable()
export class ConsumerService extends SubscriberRegistry {
  constructor(@Inject(FEED) feed: Feed, @Inject(FEED_CONSUMERS) consumers: ConsumerStore) {
    super('consumer', feed, consumers)
  }

  /** Marks all events up to and including `upTo` as processed. */
  async acknowledge(name: string, upTo: FeedLocation): Promise<ConsumerPosition | ApiErrorResult> {
    return toPosition(name, await this.consumers.acknowledge(name, upTo))
  }

  /** Moves the consumer forward or backward. */
  async seek(name: string, to: FeedLocation): Promise<ConsumerPosition | ApiErrorResult> {
    return toPosition(name, await this.consumers.seek(name, to))
  }

  /**
   * Records that the consumer is about to receive the events between two positions. The consumer can acknowledge only events that were
   * recorded this way.
   */
  async recordDelivery(name: string, from: FeedLocation, upTo: FeedLocation): Promise<ConsumerPosition | ApiErrorResult> {
    return toPosition(name, await this.consumers.markDelivered(name, upTo, from))
  }
}

const toPosition = (name: string, result: ConsumerProgressResult): ConsumerPosition | ApiErrorResult => {
  if (result.ok) {
    return { name, position: result.acked, delivered: result.delivered }
  }
  const { problem } = result
  if (problem === 'unknown') {
    return { refused: 'unknown-consumer', name }
  }
  if (problem === 'backwards' || problem === 'beyond-delivery') {
    return { refused: `ack-${problem}` }
  }
  return { refused: 'bad-place', field: 'position', problem }
}
