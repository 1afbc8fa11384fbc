import { isDeepStrictEqual } from 'node:util'
import type { Json, JsonObject, RecordedEvent } from '#store'
import { decodeFeedCursor } from '../cursor.js'

/** Consumers at a time. */
export const maxConsumers = 1_000
/** Of one credential: fewer, so that none can keep the others out. */
export const maxConsumersPerOwner = 100

/** A consumer as it was asked for. Earlier consumers of the same name do not count. */
export interface ConsumerRegistration {
  /** Tells it from others of the same name: the id of the event that it began with. */
  readonly id: string
  readonly name: string
  /** As asked: a cursor, `start` or `now`. */
  readonly from: string
  /** The place that `from` named at registration: a cursor, or `start`. */
  readonly cursor: string
  /** Short names, each once, in alphabetical order; undefined = all. */
  readonly types: readonly string[] | undefined
  readonly createdAt: string
  /** The credential that asked. */
  readonly createdBy: Json
  /** Of a consumer that does not fetch its events: where they are pushed to. */
  readonly target?: JsonObject | undefined
  /** The settings of pushing that can change. */
  readonly push?: JsonObject | undefined
}

export type ConsumerRegistry = ReadonlyMap<string, ConsumerRegistration>

/** A registration before it is recorded; the event adds the rest. */
export type RegistrationRequest = Omit<ConsumerRegistration, 'id' | 'createdAt'>

export const evolveConsumerRegistry = (registry: ConsumerRegistry, events: readonly RecordedEvent[]): ConsumerRegistry => {
  const next = new Map(registry)
  for (const { id, type, data, metadata } of events) {
    const { name, from, cursor, types, target, push, by = null } = data as unknown as RegistrationRequest & { readonly by?: Json }
    if (type === 'ConsumerRegistered') {
      next.set(name, { id, name, from, cursor, types, target, push, createdAt: String(metadata['recordedAt']), createdBy: by })
    }
    const known = next.get(name)
    if (type === 'ConsumerChanged' && known) {
      next.set(name, { ...known, push: { ...known.push, ...push } })
    }
    if (type === 'ConsumerRemoved') {
      next.delete(name)
    }
  }
  return next
}

/** The owner of a consumer: the credential that registered it, whatever person it acted for. */
export const getConsumerOwner = ({ createdBy }: Pick<ConsumerRegistration, 'createdBy'>): string => {
  const { kind, id } = (createdBy ?? {}) as { readonly kind?: Json; readonly id?: Json }
  return JSON.stringify([kind, id])
}

/** Checks whether a consumer may be registered, or exists with the same settings. */
export const checkRegistration = (
  registry: ConsumerRegistry,
  { name, from, cursor, types, target, createdBy }: RegistrationRequest,
): 'new' | 'same' | 'exists' | 'too-many' | 'too-many-of-one' => {
  const known = registry.get(name)
  if (known) {
    // An erasure rewrites the cursors that are kept, and not those that clients have: `cursor` is what theirs means now.
    const isSame = from === known.from || (decodeFeedCursor(from) !== undefined && placeIn(cursor) === placeIn(known.from))
    return isSame && known.types?.join() === types?.join() && isDeepStrictEqual(known.target, target) ? 'same' : 'exists'
  }
  if (registry.size >= maxConsumers) {
    return 'too-many'
  }
  const owner = getConsumerOwner({ createdBy })
  return [...registry.values()].filter((other) => getConsumerOwner(other) === owner).length < maxConsumersPerOwner
    ? 'new'
    : 'too-many-of-one'
}

/** The same for a cursor of an earlier release. */
const placeIn = (cursor: string): string => {
  const found = decodeFeedCursor(cursor)
  return found ? `${found.revision}@${found.roomId}` : cursor
}
