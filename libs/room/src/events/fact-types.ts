/** Describes each type of fact once. Code that needs a list of fact types derives it from this table. */
import type { Fact, RecordedFact } from './events.js'

/**
 * The most important part of a room that a fact can change.
 * - `ownership`: the owner, or whether the room exists.
 * - `info`: the attributes in `RoomInfo`.
 * - `metadata`: the application's own keys and values.
 * - `members`: the roles of accounts other than the owner.
 */
type FactSubject = 'ownership' | 'info' | 'metadata' | 'members'

interface FactTraits {
  readonly subject: FactSubject
  /** Breaks ties within one millisecond. A room must be created before it can change, and cannot change after it is destroyed. */
  readonly rank: number
}

const factTraits: Readonly<Record<Fact['type'], FactTraits>> = {
  RoomCreated: { subject: 'ownership', rank: 0 },
  RoomUpdated: { subject: 'info', rank: 2 },
  OwnerChanged: { subject: 'ownership', rank: 3 },
  RoomDestroyed: { subject: 'ownership', rank: 5 },
  RoomMetadataSet: { subject: 'metadata', rank: 1 },
  RoomMetadataDeleted: { subject: 'metadata', rank: 1 },
  RoomAdminsChanged: { subject: 'members', rank: 1 },
  RoomObserved: { subject: 'ownership', rank: 4 },
}
const traitsByType: ReadonlyMap<string, FactTraits> = new Map(Object.entries(factTraits))

export const factTypes = Object.keys(factTraits) as readonly Fact['type'][]

export const isFact = (event: { readonly type: string }): event is RecordedFact => traitsByType.has(event.type)

/** An event that is not a fact ranks after all facts. */
export const getFactRank = (type: string): number => traitsByType.get(type)?.rank ?? 9

export const selectFactTypes = (...subjects: readonly FactSubject[]): ReadonlySet<string> =>
  new Set(factTypes.filter((type) => subjects.includes(factTraits[type].subject)))

/** The facts that can name an owner. */
export const ownerFactTypes = selectFactTypes('ownership')
