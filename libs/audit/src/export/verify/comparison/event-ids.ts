// An erasure replaces the event IDs that were derived from content. IDs also order simultaneous facts and identify duplicates, so a chosen
// ID could change an owner or hide a fact.
import { getRoomIdOfStream } from '#room'
import type { EventContent } from './field-kinds.js'

export const isUuid = (value: unknown): value is string =>
  typeof value === 'string' && /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(value)
export const isDerivedId = (value: unknown): value is string => isUuid(value) && value.charAt(14) === '5'

/** The first 48 bits fit in a number, and tell a stream's IDs apart. */
const toSortKey = (id: string): number => Number.parseInt(id.slice(0, 8) + id.slice(9, 13), 16)

export interface IdChange {
  readonly line: number
  readonly stream: string
  readonly oldId: string
  readonly newId: string
}

/** Keeps each replaced ID, and two numbers for every event of a room. */
export class EventIds {
  readonly #changesByOldId = new Map<string, IdChange>()
  /** For each stream, the time and the earlier sort key of each event, one after the other. */
  readonly #sortKeysByStream = new Map<string, number[]>()

  add(line: number, { stream, id, metadata }: EventContent, newId: string): void {
    if (id !== newId) {
      this.#changesByOldId.set(id, { line, stream, oldId: id, newId })
    }
    const { occurredAt } = metadata
    if (typeof occurredAt === 'string' && getRoomIdOfStream(stream) !== undefined) {
      const sortKeys = this.#sortKeysByStream.get(stream) ?? []
      sortKeys.push(Date.parse(occurredAt), toSortKey(id))
      this.#sortKeysByStream.set(stream, sortKeys)
    }
  }

  findNewId(oldId: string): string | undefined {
    return this.#changesByOldId.get(oldId)?.newId
  }

  /** Lists the new IDs that repeat another ID of their stream, or change the order of simultaneous events. */
  listMisplaced(): readonly IdChange[] {
    const changesByStream = Map.groupBy(this.#changesByOldId.values(), ({ stream }) => stream)
    return [...changesByStream].flatMap(([stream, changes]) => findMisplaced(this.#sortKeysByStream.get(stream) ?? [], changes))
  }
}

const findMisplaced = (sortKeys: readonly number[], changes: readonly IdChange[]): readonly IdChange[] => {
  const changesByKey = new Map(changes.map((change) => [toSortKey(change.oldId), change]))
  const events = Array.from({ length: sortKeys.length / 2 }, (_, index) => {
    const [time, oldKey] = [sortKeys[2 * index]!, sortKeys[2 * index + 1]!]
    const change = changesByKey.get(oldKey)
    return { time, oldKey, newKey: change ? toSortKey(change.newId) : oldKey, change }
  }).filter(({ time, oldKey }) => Number.isFinite(time + oldKey))
  events.sort((a, b) => a.time - b.time || a.oldKey - b.oldKey)

  const misplaced = new Set<IdChange>()
  const eventsByNewKey = new Map<number, (typeof events)[number]>()
  for (const [index, event] of events.entries()) {
    const previous = events[index - 1]
    const rival = previous?.time === event.time && previous.newKey > event.newKey ? previous : eventsByNewKey.get(event.newKey)
    if (rival && rival.oldKey !== event.oldKey) {
      misplaced.add(event.change ?? rival.change!)
    }
    eventsByNewKey.set(event.newKey, event)
  }
  return [...misplaced]
}
