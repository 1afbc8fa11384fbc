import { isFact, type LoggedEvent } from './callback.js'
import { ensure, ensureEqual } from './invariants.js'
import type { Model } from './model.js'

type Item = Readonly<Record<string, string>>

interface Broadcast {
  readonly roomId: string
  readonly startedAt: string
  readonly seconds: number | null
  readonly owners: readonly Item[]
}

/** The responses of one instance, without the figures that grow with the clock. */
export interface Views {
  readonly rooms: readonly {
    readonly listed: Item
    readonly room: Item
    readonly history: readonly Item[]
    readonly trail: readonly Item[]
  }[]
  readonly ownerChanges: readonly Item[]
  readonly broadcasts: readonly Broadcast[]
  readonly feedIds: readonly string[]
}

const factTypes = new Set(['RoomCreated', 'RoomUpdated', 'OwnerChanged', 'RoomDestroyed', 'RoomObserved'])
const toIds = (events: readonly LoggedEvent[]): string[] => events.map(({ id }) => id)
const describeChanges = (items: readonly Item[]): string[] =>
  items.map(({ life, from, to, since }) => `${life} ${from} ${to} ${since}`).toSorted()

export const toRoomState = ({ life, status, owner, info, createdAt, destroyedAt }: Item) => ({
  life,
  status,
  owner,
  info,
  createdAt,
  destroyedAt,
})

export const checkViewsMatchLog = ({ rooms, ownerChanges, feedIds }: Views, events: readonly LoggedEvent[]): void => {
  const facts = events.filter(({ type }) => factTypes.has(type))
  const factsByRoom = Map.groupBy(facts, ({ data }) => data.roomId)
  const otherIds = new Set(toIds(events.filter(({ type }) => !factTypes.has(type))))
  ensureEqual(
    'viewsAgree',
    feedIds.filter((id) => !otherIds.has(id)),
    toIds(facts),
    'The facts in the feed',
  )
  const listedIds = new Set(rooms.map(({ listed }) => listed.roomId))
  for (const { roomId } of [...facts.filter(({ metadata }) => metadata.source === 'callback').map(({ data }) => data), ...ownerChanges]) {
    ensure('viewsAgree', listedIds.has(roomId!), `${roomId} is not in the list of rooms`)
  }
  for (const { listed, room, history, trail } of rooms) {
    const { roomId } = listed
    ensureEqual('viewsAgree', toRoomState(listed), toRoomState(room), `${roomId} in the list of rooms`)
    ensureEqual(
      'viewsAgree',
      history.map(({ eventId }) => eventId),
      toIds(factsByRoom.get(roomId) ?? []),
      `The history of ${roomId}`,
    )
    const trailChanges = trail.filter(({ life }, index) => life === trail[index - 1]?.life)
    const listedChanges = ownerChanges.filter((change) => change.roomId === roomId)
    ensureEqual('viewsAgree', describeChanges(listedChanges), describeChanges(trailChanges), `The owner changes of ${roomId}`)
  }
}

/** Compares the broadcasts with what happened at the vendor, wherever the ledger was told enough to know. */
export const checkBroadcasts = ({ broadcasts }: Pick<Views, 'broadcasts'>, model: Model): void => {
  for (const [life, facts] of Map.groupBy(model.callbacks.filter(isFact), (callback) => callback.life)) {
    // A callback that first arrives after an erasure keeps the name, so it does not join the erased ones.
    const isSplit =
      model.erasures.values().some(({ erasureId, mayBeNamed }) => mayBeNamed || !erasureId) && model.mayBeErased(JSON.stringify(facts))
    if (life.endedAt === Infinity || isSplit || facts.some(({ status, mayExpire }) => status !== 'recorded' || mayExpire)) {
      continue
    }
    const broadcast = broadcasts.find(({ startedAt }) => Date.parse(startedAt) === life.startedAt)
    const subject = `The broadcast in ${life.roomId} of ${new Date(life.startedAt).toISOString()}`
    ensureEqual('figuresAreTrue', broadcast?.seconds, (life.endedAt - life.startedAt) / 1000, subject)
    const owners = facts.flatMap(({ accounts, time }) =>
      accounts.slice(-1).map((account) => [model.mayBeErased(account) ? 'erased' : account, time]),
    )
    ensureEqual(
      'figuresAreTrue',
      broadcast!.owners.map(({ account, since }) => [account?.split(':')[0], Date.parse(since)]),
      owners,
      subject,
    )
  }
}
