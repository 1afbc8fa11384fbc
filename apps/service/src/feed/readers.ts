import { ownerOf, type Budget, type Consumers, type Feed, type Found, type Registration, type Waiting } from '#feed'
import { holdsScope, type Requester } from '#platform'
import type { Requester as RoomRequester } from '#room'
import { decodeCursor, encodeCursor } from '#store'
import { shareAnswer } from '../health/share-answer.js'
import { usualLimit } from '../http/fields.js'
import { PathParameter } from '../http/path-parameter.js'
import type { Refused } from '../http/refusals.js'
import type { ShortListQuery } from '../http/short-list.js'

/** The two kinds of named readers. Both are kept as consumers. */
type Kind = 'consumer' | 'webhook'

/** A reader, and what waits for it. */
export interface Counted extends Pick<Found, 'registration' | 'progress'> {
  /** Undefined where the ledger does not hold the event that it stands at. */
  readonly waiting: Waiting | undefined
}

/** Limits for counting the waiting events of one reader, and of many together. */
const budgets = { one: { events: 100_000, ms: 2_000 }, many: { events: 20_000, ms: 1_000 } } as const
/** Readers that are read at a time. */
const atOnce = 20

/** A reader belongs to the credential that made it; administrators may use them all. */
const mayUse = (reader: Registration, by: Requester): boolean =>
  ownerOf(reader) === ownerOf({ createdBy: { ...by } }) || holdsScope(by, 'admin')

/** Adds to the stored consumers of one kind who may use them, and how far behind they are. All may throw StoreUnavailable. */
export const createReaders = (kind: Kind, feed: Feed, consumers: Consumers) => {
  const withWaiting = async (readers: readonly Omit<Counted, 'waiting'>[], budget: Budget): Promise<readonly Counted[]> => {
    const located = await inParts(readers, async ({ registration: { types, target }, progress }) => {
      const place = await feed.locate(progress.acked)
      return place.ok ? { from: place.place, types, roomId: target?.['roomId'] as string | undefined } : undefined
    })
    const known = located.flatMap((behind) => behind ?? [])
    const counted = await feed.waiting(known, budget)
    let next = 0
    return readers.map((reader, index) => ({ ...reader, waiting: located[index] && counted[next++] }))
  }
  const countMany = async (registrations: readonly Registration[]) => {
    const readers = await inParts(registrations, async (registration) => ({
      registration,
      progress: await consumers.progressOf(registration),
    }))
    return withWaiting(readers, budgets.many)
  }
  return {
    ...consumers,
    countOne: async (found: Found): Promise<Counted> => (await withWaiting([found], budgets.one))[0]!,
    countMany,
    /** Calls at the same time share one answer. */
    countAll: shareAnswer(async () => countMany(await consumers.list())),
    findOwn: async (name: string, by: Requester): Promise<Found | Refused> => {
      const found = await consumers.find(name)
      if (!found) return { refused: `unknown-${kind}`, name }
      return mayUse(found.registration, by) ? found : { refused: `${kind}-of-another`, name }
    },
    /** A page of those that a credential may use, by name. */
    listOwn: async ({ limit = usualLimit, cursor }: ShortListQuery, by: Requester) => {
      const all = await consumers.list()
      const [after] = cursor === undefined ? [''] : (decodeCursor(cursor, ['text']) ?? [])
      if (after === undefined) return { refused: 'bad-cursor' } as const
      const rest = all.filter((one) => one.name > after && mayUse(one, by))
      const registrations = rest.slice(0, limit)
      return { registrations, nextCursor: rest.length > limit ? encodeCursor(registrations.at(-1)!.name) : null }
    },
    /** @param differs compares what else must be the same of one that is there already */
    registerOwn: async (
      wanted: Omit<Registration, 'id' | 'createdAt' | 'createdBy'>,
      by: Requester,
      differs?: (known: Registration) => boolean,
    ): Promise<'new' | 'same' | Refused> => {
      const { name } = wanted
      const verdict = await consumers.register({ ...wanted, createdBy: { ...by } })
      if (verdict === 'too-many' || verdict === 'too-many-of-one') return { refused: 'too-many-consumers', ofOne: verdict !== 'too-many' }
      const known = verdict === 'same' ? (await consumers.find(name))?.registration : undefined
      return verdict === 'exists' || (known && (!mayUse(known, by) || differs?.(known))) ? { refused: `${kind}-exists`, name } : verdict
    },
  }
}
export type Readers = ReturnType<typeof createReaders>

const inParts = async <Item, Answer>(items: readonly Item[], ask: (item: Item) => Promise<Answer>): Promise<Answer[]> => {
  const answers: Answer[] = []
  for (let from = 0; from < items.length; from += atOnce) answers.push(...(await Promise.all(items.slice(from, from + atOnce).map(ask))))
  return answers
}

const nameRule = 'must be 1 to 64 characters out of A-Z, a-z, 0-9, ".", "_" and "-"'

/** The path parameter `name`. */
export const NameOf = (kind: Kind) =>
  PathParameter('name', `Name of the ${kind}: it ${nameRule}.`, (name) => (/^[\w.-]{1,64}$/.test(name) ? undefined : nameRule))

export const presentConsumer = ({ registration: { name, from, types, createdAt, createdBy }, progress, waiting }: Counted) => ({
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
