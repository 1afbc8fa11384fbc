import { forEachConcurrent, singleFlight } from '#async'
import {
  getConsumerOwner,
  type BacklogScanLimits,
  type ConsumerStore,
  type Feed,
  type ConsumerRecord,
  type ConsumerRegistration,
  type ConsumerRegistrationRequest,
  type ConsumerBacklog,
} from '#feed'
import { readKeyRetirements, type Page } from '#ledger'
import { hasScope, type ApiKeys, type Requester } from '#platform'
import { decodeListCursor, encodeListCursor, type EventStore } from '#store'
import { defaultPageSize } from '../common/dto/read.dto.js'
import type { InMemoryPageDto } from '../common/dto/short-list.js'
import type { ApiErrorResult } from '../common/errors/refusals.js'

/** Consumers pull events, and webhooks receive them by push. Both kinds are stored in the same format, in separate streams. */
export type SubscriberKind = 'consumer' | 'webhook'

type ConsumerWithProgress = Pick<ConsumerRecord, 'registration' | 'progress'>

export interface ConsumerWithLag extends ConsumerWithProgress {
  /** The number of unacknowledged events. Undefined if the consumer's position refers to an event that is not in this ledger. */
  readonly waiting: ConsumerBacklog | undefined
}

/** Limits how many events are read, and how much time is spent, to calculate one subscriber's lag. */
const singleLagBudget: BacklogScanLimits = { events: 100_000, ms: 2_000 }
/** Limits how many events are read, and how much time is spent, to calculate the lag of all subscribers in a list. */
const listLagBudget: BacklogScanLimits = { events: 20_000, ms: 1_000 }
const maxConcurrentReads = 20

/** Maps the items with bounded concurrency and keeps their order. */
const mapConcurrent = async <Item, Result>(items: readonly Item[], load: (item: Item) => Promise<Result>): Promise<Result[]> => {
  const results: Result[] = []
  const loadEntry = async ([index, item]: [number, Item]): Promise<void> => {
    results[index] = await load(item)
  }
  await forEachConcurrent([...items.entries()], loadEntry, maxConcurrentReads)
  return results
}

/** Wraps the storage for consumers or webhooks, adding access checks and lag calculation. Every method can throw `StoreUnavailableError`. */
export abstract class SubscriberRegistry {
  /** Returns all subscribers with their lag. Concurrent callers share one result. */
  readonly listAllWithLag: () => Promise<readonly ConsumerWithLag[]> = singleFlight(async () => this.withLagForEach(await this.list()), {
    maxSharedMs: 1_000,
  })

  protected constructor(
    private readonly kind: SubscriberKind,
    private readonly feed: Feed,
    protected readonly consumers: ConsumerStore,
    protected readonly store: EventStore,
    protected readonly apiKeys: ApiKeys | undefined,
  ) {}

  /** Returns all subscribers, sorted by name. */
  list(): Promise<readonly ConsumerRegistration[]> {
    return this.consumers.list()
  }

  listDeletedNames(): Promise<readonly string[]> {
    return this.consumers.listDeletedNames()
  }

  /** Returns one page of the subscribers that the requester can access, sorted by name. */
  async listAccessible(
    { limit = defaultPageSize, cursor }: InMemoryPageDto,
    requester: Requester,
  ): Promise<Page<ConsumerRegistration> | ApiErrorResult> {
    const registrations = await this.list()
    const [afterName] = cursor === undefined ? [''] : (decodeListCursor(cursor, ['text']) ?? [])
    if (afterName === undefined) {
      return { refused: 'bad-cursor' }
    }
    const canAccess = await this.loadAccessCheck(requester)
    const remaining = registrations.filter((registration) => registration.name > afterName && canAccess(registration))
    const items = remaining.slice(0, limit)
    return { items, nextCursor: remaining.length > limit ? encodeListCursor(items.at(-1)!.name) : null }
  }

  /** Returns the subscriber, or an error result if it does not exist or the requester cannot access it. */
  async findAccessible(name: string, requester: Requester): Promise<ConsumerRecord | ApiErrorResult> {
    const subscriber = await this.consumers.find(name)
    if (!subscriber) {
      return { refused: `unknown-${this.kind}`, name }
    }
    const canAccess = await this.loadAccessCheck(requester)
    return canAccess(subscriber.registration) ? subscriber : { refused: `${this.kind}-of-another`, name }
  }

  /**
   * Registers a subscriber for the requester. Returns `same` if it already exists with the same settings.
   * @param hasConflict An additional check for an existing subscriber. Return true if its settings conflict with the new ones.
   */
  async register(
    settings: Omit<ConsumerRegistrationRequest, 'createdBy'>,
    requester: Requester,
    hasConflict?: (existing: ConsumerRegistration) => boolean,
  ): Promise<'new' | 'same' | ApiErrorResult> {
    const { name } = settings
    const conflict: ApiErrorResult = { refused: `${this.kind}-exists`, name }
    const outcome = await this.consumers.register({ ...settings, createdBy: { ...requester } })
    if (outcome === 'too-many' || outcome === 'too-many-of-one') {
      return { refused: 'too-many-consumers', ofOne: outcome === 'too-many-of-one' }
    }
    if (outcome === 'exists') {
      return conflict
    }
    if (outcome === 'same') {
      const existing = (await this.consumers.find(name))?.registration
      const canAccess = await this.loadAccessCheck(requester)
      if (existing && (!canAccess(existing) || hasConflict?.(existing))) {
        return conflict
      }
    }
    return outcome
  }

  /** Deletes a subscriber. Returns false if it does not exist. */
  remove(name: string, requester: Requester): Promise<boolean> {
    return this.consumers.remove(name, { ...requester })
  }

  async withLag(subscriber: ConsumerRecord): Promise<ConsumerWithLag> {
    const [subscriberWithLag] = await this.countLag([subscriber], singleLagBudget)
    return subscriberWithLag!
  }

  async withLagForEach(registrations: readonly ConsumerRegistration[]): Promise<readonly ConsumerWithLag[]> {
    const subscribers = await mapConcurrent(registrations, async (registration) => ({
      registration,
      progress: await this.consumers.readProgress(registration),
    }))
    return this.countLag(subscribers, listLagBudget)
  }

  /**
   * A subscriber belongs to the credential that created it, and not to a later API key with the same ID. Administrators can access all
   * subscribers.
   */
  private async loadAccessCheck(requester: Requester): Promise<(registration: ConsumerRegistration) => boolean> {
    if (hasScope(requester, 'admin')) {
      return () => true
    }
    const owner = getConsumerOwner({ createdBy: { ...requester } })
    const loadedKey = this.apiKeys?.findById(requester.id)
    const loadedKeys = loadedKey ? [{ id: requester.id, fingerprint: loadedKey.fingerprint }] : []
    const retirements = requester.kind === 'apiKey' ? await readKeyRetirements(this.store, loadedKeys) : undefined
    const retiredAtPosition = retirements?.get(requester.id) ?? -1n
    return (registration) => getConsumerOwner(registration) === owner && registration.createdAtPosition > retiredAtPosition
  }

  private async countLag(subscribers: readonly ConsumerWithProgress[], budget: BacklogScanLimits): Promise<readonly ConsumerWithLag[]> {
    const ranges = await mapConcurrent(subscribers, async ({ registration: { types, target }, progress }) => {
      const located = await this.feed.locate(progress.acked)
      return located.ok ? { from: located.place, types, roomId: target?.['roomId'] as string | undefined } : undefined
    })
    const validRanges = ranges.filter((range) => range !== undefined)
    // `countBacklog` returns one count per range, in the order of `validRanges`.
    const counts = (await this.feed.countBacklog(validRanges, budget)).values()
    return subscribers.map((subscriber, index) => ({ ...subscriber, waiting: ranges[index] && counts.next().value }))
  }
}
