import { isDeepStrictEqual } from 'node:util'
import { type EventLog, type Json, type JsonObject, type RecordedEvent } from '#store'
import { decodeFeedCursor } from '../cursor.js'

/** The maximum number of consumers that can be registered at the same time. */
export const maxConsumers = 1_000
/** The maximum number of consumers per credential. It prevents one credential from using up the global limit. */
export const maxConsumersPerOwner = 100

/** Who chose where a consumer's events are pushed to, and the log position of that choice. */
export interface TargetChoice {
  readonly by: Json
  readonly position: bigint
  /** The scope that the choice depends on. Defaults to `events:read`. */
  readonly scope?: string
  /** When the OIDC user who made the choice was last known to have that scope. Undefined until the first renewal. */
  readonly renewedAt?: string
}

/** Stored as `push.takeover` in a change whose requester takes the place of credentials that have lost their access. */
export type Takeover = { readonly keyIds: readonly string[]; readonly userIds?: readonly string[]; readonly scope: string }

/** The choices that deliveries depend on: the registration, the last move, and the last replacement of the headers. */
type TargetChoices = Readonly<Partial<Record<'registration' | 'url' | 'headers', TargetChoice>>>

/** A registered consumer. It inherits nothing from a deleted consumer that had the same name. */
export interface ConsumerRegistration {
  /** The ID of the registration event. It distinguishes this consumer from earlier consumers with the same name. */
  readonly id: string
  readonly name: string
  /** The requested starting point: a cursor, `start`, or `now`. */
  readonly from: string
  /** The cursor that `from` resolved to at registration, or `start`. */
  readonly cursor: string
  /** The delivery state to begin with, if the consumer took over another's backlog. */
  readonly standing?: JsonObject | undefined
  /** The event types to receive, without the `room-ledger.` prefix, sorted and deduplicated. Undefined means all types. */
  readonly types: readonly string[] | undefined
  readonly createdAt: string
  readonly createdAtPosition: bigint
  /** The log position of the consumer's latest event in the registry. */
  readonly changedAtPosition: bigint
  /** The credential that registered the consumer. */
  readonly createdBy: Json
  /** Undefined unless the URL has been changed since the registration. */
  readonly lastMove?: TargetChoice | undefined
  /** Undefined until the consumer is changed. Read them with `getTargetChoices`. */
  readonly choices?: TargetChoices
  /** The destination for pushed events. Undefined for pull-based consumers. */
  readonly target?: JsonObject | undefined
  /** The push settings that can be changed after registration. A `url` among them replaces the one in `target`. */
  readonly push?: JsonObject | undefined
}

export type ConsumerRegistry = ReadonlyMap<string, ConsumerRegistration>

/** A request to register a consumer. The omitted fields are assigned when the registration is stored. */
export type ConsumerRegistrationRequest = Omit<
  ConsumerRegistration,
  'id' | 'createdAt' | 'createdAtPosition' | 'choices' | 'changedAtPosition' | 'lastMove'
>

export const getTargetChoices = ({ choices, createdBy, createdAtPosition }: ConsumerRegistration): TargetChoices =>
  choices ?? { registration: { by: createdBy, position: createdAtPosition } }

/** Returns the ID of the credential that made a choice, or undefined if it is of another kind. */
export const getChooserId = ({ by }: Pick<TargetChoice, 'by'>, expectedKind: 'apiKey' | 'oidc'): string | undefined => {
  const { kind, id } = (by ?? {}) as { readonly kind?: string; readonly id?: string }
  return kind === expectedKind ? id : undefined
}

const mapChoices = (choices: TargetChoices, update: (choice: TargetChoice) => TargetChoice): TargetChoices =>
  Object.fromEntries(Object.entries(choices).map(([subject, choice]) => [subject, update(choice)]))

const isTakenOver = (choice: TargetChoice, { keyIds, userIds = [] }: Takeover): boolean =>
  keyIds.some((id) => id === getChooserId(choice, 'apiKey')) || userIds.some((id) => id === getChooserId(choice, 'oidc'))

const evolveChoices = (choices: TargetChoices, push: JsonObject, choice: TargetChoice): TargetChoices => {
  const takeover = push['takeover'] as Takeover | undefined
  return {
    ...mapChoices(choices, (earlier) => (takeover && isTakenOver(earlier, takeover) ? { ...choice, scope: takeover.scope } : earlier)),
    ...('url' in push && { url: choice }),
    ...('headers' in push && { headers: choice }),
  }
}

const renewChoices = (choices: TargetChoices, by: Json, renewedAt: string): TargetChoices =>
  mapChoices(choices, (choice) => (getChooserId(choice, 'oidc') === getChooserId({ by }, 'oidc') ? { ...choice, renewedAt } : choice))

export const evolveConsumerRegistry = (registry: ConsumerRegistry, events: readonly RecordedEvent[]): ConsumerRegistry => {
  const next = new Map(registry)
  for (const { id, type, data, metadata, position: changedAtPosition } of events) {
    const request = data as unknown as ConsumerRegistrationRequest & { readonly by?: Json }
    const { name, from, cursor, standing, types, target, push, by = null } = request
    if (type === 'ConsumerRegistered') {
      next.set(name, {
        id,
        name,
        from,
        cursor,
        standing,
        types,
        target,
        push,
        createdAt: String(metadata['recordedAt']),
        createdAtPosition: changedAtPosition,
        createdBy: by,
        changedAtPosition,
      })
    }
    const existing = next.get(name)
    if (type === 'ConsumerChanged' && existing) {
      const choice = { by, position: changedAtPosition }
      const lastMove = push?.['url'] === undefined ? existing.lastMove : choice
      const choices = data['renewedAt']
        ? renewChoices(getTargetChoices(existing), by, String(data['renewedAt']))
        : evolveChoices(getTargetChoices(existing), push ?? {}, choice)
      next.set(name, { ...existing, push: { ...existing.push, ...push }, lastMove, choices, changedAtPosition })
    }
    if (type === 'ConsumerRemoved') {
      next.delete(name)
    }
  }
  return next
}

/**
 * Returns a key that identifies the credential that registered a consumer. The key is the same no matter which person used the credential.
 */
export const getConsumerOwner = ({ createdBy }: Pick<ConsumerRegistration, 'createdBy'>): string => {
  const { kind, id } = (createdBy ?? {}) as { readonly kind?: Json; readonly id?: Json }
  return JSON.stringify([kind, id])
}

/** Reads the consumers of a registry stream from a log that may be read-only. */
export const readConsumerRegistry = async (log: EventLog, stream: string): Promise<ConsumerRegistry> =>
  evolveConsumerRegistry(new Map(), await Array.fromAsync(log.readStream(stream)))

/** Checks whether a consumer can be registered. If the name is taken, returns `same` for identical settings and `exists` otherwise. */
export const checkConsumerRegistration = (
  registry: ConsumerRegistry,
  { name, from, cursor, types, target, createdBy }: ConsumerRegistrationRequest,
): 'new' | 'same' | 'exists' | 'too-many' | 'too-many-of-one' => {
  const existing = registry.get(name)
  if (existing) {
    // An erasure rewrites the stored cursors, but a client may still send a cursor from before the erasure. In that case, compare `cursor`,
    // which is the current form of the cursor that the client sent.
    const hasSameStart =
      from === existing.from || (decodeFeedCursor(from) !== undefined && normalizeCursor(cursor) === normalizeCursor(existing.from))
    const hasSameSettings =
      hasSameStart && existing.types?.join() === types?.join() && isDeepStrictEqual(getCurrentTarget(existing), target)
    return hasSameSettings ? 'same' : 'exists'
  }
  if (registry.size >= maxConsumers) {
    return 'too-many'
  }
  const owner = getConsumerOwner({ createdBy })
  const ownedCount = [...registry.values()].filter((other) => getConsumerOwner(other) === owner).length
  return ownedCount < maxConsumersPerOwner ? 'new' : 'too-many-of-one'
}

const getCurrentTarget = ({ target, push }: ConsumerRegistration): JsonObject | undefined =>
  push?.['url'] === undefined ? target : { ...target, url: push['url'] }

/** Reduces a cursor to its stream and revision, so that current and legacy cursors for the same event compare equal. */
const normalizeCursor = (cursor: string): string => {
  const decoded = decodeFeedCursor(cursor)
  return decoded ? `${decoded.revision}@${decoded.stream}` : cursor
}
