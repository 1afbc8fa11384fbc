import { Inject, Injectable } from '@nestjs/common'
import type { ConsumerRegistration, ConsumerStore, Feed, ConsumerProgressResult, FeedLocation } from '#feed'
import { isRefusal, readLastRestoreMark } from '#ledger'
import type { ApiKeys } from '#platform'
import type { EventStore } from '#store'
import type { ApiErrorResult } from '../common/errors/refusals.js'
import { API_KEYS, EVENT_STORE } from '../infrastructure/tokens.js'
import { presentConsumer, type PresentedConsumer } from './present-consumer.js'
import { getRestoreNotice, type RestoreNotice } from './restore-notice.js'
import { SubscriberRegistry, type ConsumerWithLag } from './subscriber-registry.js'
import { FEED, FEED_CONSUMERS } from './tokens.js'

export interface ConsumerPosition extends RestoreNotice {
  readonly name: string
  readonly position: string
  readonly delivered: string
}

/** Manages named consumers. These are clients that pull events from the feed and let the service store their position. */
@Injectable()
export class ConsumerService extends SubscriberRegistry {
  constructor(
    @Inject(FEED) feed: Feed,
    @Inject(FEED_CONSUMERS) consumers: ConsumerStore,
    @Inject(EVENT_STORE) store: EventStore,
    @Inject(API_KEYS) apiKeys: ApiKeys | undefined,
  ) {
    super('consumer', feed, consumers, store, apiKeys)
  }

  async present(consumers: readonly ConsumerWithLag[]): Promise<readonly PresentedConsumer[]> {
    const mark = await readLastRestoreMark(this.store)
    return consumers.map((consumer) => ({ ...presentConsumer(consumer), ...getRestoreNotice(mark, consumer.registration) }))
  }

  async readRestoreNotice(registration: ConsumerRegistration): Promise<RestoreNotice> {
    return getRestoreNotice(await readLastRestoreMark(this.store), registration)
  }

  /** Marks all events up to and including `upTo` as processed. */
  async acknowledge(registration: ConsumerRegistration, upTo: FeedLocation): Promise<ConsumerPosition | ApiErrorResult> {
    const position = toPosition(registration.name, await this.consumers.acknowledge(registration.name, upTo))
    return isRefusal(position) ? position : { ...position, ...(await this.readRestoreNotice(registration)) }
  }

  /** Moves the consumer forward or backward, and ends its notice of a restore. */
  async seek(registration: ConsumerRegistration, to: FeedLocation): Promise<ConsumerPosition | ApiErrorResult> {
    const { name } = registration
    const position = toPosition(name, await this.consumers.seek(name, to))
    if ((await this.readRestoreNotice(registration)).restoredAt !== undefined) {
      // An empty change moves the registration past the restore's mark.
      await this.consumers.updatePushSettings(name, {})
    }
    return position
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
