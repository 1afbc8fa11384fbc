import { ownerOf, type Budget, type Consumers, type Feed, type Found, type Registration, type Waiting } from '#feed'
import { holdsScope, type Requester } from '#platform'
import type { Requester as RoomRequester } from '#room'
import { shareAnswer } from '../health/share-answer.js'
import { PathParameter } from '../http/path-parameter.js'
import type { Refused } from '../http/refusals.js'

/** Limits for counting the waiting events of one consumer, and of many together. */
export const budgets = { one: { events: 100_000, ms: 2_000 }, many: { events: 20_000, ms: 1_000 } } as const
/** Consumers that are read at a time. */
const atOnce = 20

type ConsumerView = Pick<Found, 'registration' | 'progress'>
export interface Located extends ConsumerView {
  /** Undefined where the ledger does not hold the event that it stands at. */
  readonly waiting: Waiting | undefined
}

/** A consumer belongs to the credential that made it; administrators may use them all. */
export const mayUse = (consumer: Registration, by: Requester): boolean =>
  ownerOf(consumer) === ownerOf({ createdBy: { ...by } }) || holdsScope(by, 'admin')

/** The two kinds of named readers. Both are kept as consumers. */
type Kind = 'consumer' | 'webhook'

export const findOwn = async (kind: Kind, consumers: Consumers, name: string, by: Requester): Promise<Found | Refused> => {
  const found = await consumers.find(name)
  if (!found) return { refused: `unknown-${kind}`, name }
  return mayUse(found.registration, by) ? found : { refused: `${kind}-of-another`, name }
}

const nameRule = 'must be 1 to 64 characters out of A-Z, a-z, 0-9, ".", "_" and "-"'

/** The path parameter `name`. */
export const NameOf = (kind: Kind) =>
  PathParameter('name', `Name of the ${kind}: it ${nameRule}.`, (name) => (/^[\w.-]{1,64}$/.test(name) ? undefined : nameRule))

/** Adds the events that wait for each consumer. @throws StoreUnavailable */
export const withWaiting = async (feed: Feed, views: readonly ConsumerView[], budget: Budget): Promise<readonly Located[]> => {
  const located = await inParts(views, async ({ registration: { types, target }, progress }) => {
    const place = await feed.locate(progress.acked)
    return place.ok ? { from: place.place, types, roomId: target?.['roomId'] as string | undefined } : undefined
  })
  const known = located.flatMap((behind) => behind ?? [])
  const counted = await feed.waiting(known, budget)
  let next = 0
  return views.map((view, index) => ({ ...view, waiting: located[index] && counted[next++] }))
}

export const viewsOf = (consumers: Consumers, registrations: readonly Registration[]): Promise<ConsumerView[]> =>
  inParts(registrations, async (registration) => ({ registration, progress: await consumers.progressOf(registration) }))

/** The lag of each named consumer. Calls at the same time share one answer. */
export const createConsumerLags = ({ feed, consumers }: { readonly feed: Feed; readonly consumers: Consumers }) =>
  shareAnswer(async () => withWaiting(feed, await viewsOf(consumers, await consumers.list()), budgets.many))
export type ConsumerLags = ReturnType<typeof createConsumerLags>

const inParts = async <Item, Answer>(items: readonly Item[], ask: (item: Item) => Promise<Answer>): Promise<Answer[]> => {
  const answers: Answer[] = []
  for (let from = 0; from < items.length; from += atOnce) answers.push(...(await Promise.all(items.slice(from, from + atOnce).map(ask))))
  return answers
}

export const presentConsumer = ({ registration: { name, from, types, createdAt, createdBy }, progress, waiting }: Located) => ({
  name,
  from,
  types: types ?? null,
  createdAt,
  createdBy: createdBy as unknown as RoomRequester,
  position: progress.acked,
  delivered: progress.delivered,
  lag: waiting?.count ?? null,
  ...(waiting?.isAtLeast && { lagIsAtLeast: true }),
  oldestWaiting: waiting?.oldest ?? null,
})
export interface PresentedConsumer extends ReturnType<typeof presentConsumer> {}
