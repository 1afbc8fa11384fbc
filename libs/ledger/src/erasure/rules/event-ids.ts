import { randomUUID } from 'node:crypto'
import { forEachWithoutBlocking } from '#async'
import type { RecordedEvent } from '#store'

/**
 * Returns true if the event ID is a version 5 UUID derived from the event's content, which could be used to guess the account. The IDs of
 * request and outcome events are safe, because they are derived only from the operation ID.
 */
const hasContentDerivedId = ({ id, data }: RecordedEvent): boolean => id.charAt(14) === '5' && !('operationId' in data)

/**
 * Replaces content-derived event IDs with random ones. Events with the same `occurredAt` are sorted by ID, so the new IDs must preserve
 * that order. Otherwise, the room's owner trail could change. For example, an event between `3a…` and `9f…` gets a new ID in that range.
 * @param listOtherIds Lists the IDs of the stream's other events with this `occurredAt`, if `events` is only one page.
 */
export const assignNewIds = async (
  events: readonly RecordedEvent[],
  redactedEvents: ReadonlySet<RecordedEvent>,
  listOtherIds: (occurredAt: unknown) => readonly string[] = () => [],
): Promise<ReadonlyMap<string, string>> => {
  const eventsByTime = new Map<unknown, RecordedEvent[]>()
  await forEachWithoutBlocking(events, (event) => {
    const simultaneous = eventsByTime.get(event.metadata['occurredAt']) ?? []
    simultaneous.push(event)
    eventsByTime.set(event.metadata['occurredAt'], simultaneous)
  })

  const ids = new Map<string, string>()
  await forEachWithoutBlocking(eventsByTime, ([occurredAt, simultaneous]) => {
    const replaced = simultaneous.filter((event) => redactedEvents.has(event) && hasContentDerivedId(event))
    if (replaced.length === 0) {
      return
    }
    const replacedIds = new Set<string | undefined>(replaced.map(({ id }) => id))
    const isReplaced = (id: string | undefined): boolean => replacedIds.has(id)
    const sorted = [...new Set([...simultaneous.map(({ id }) => id), ...listOtherIds(occurredAt)])].toSorted()
    for (let from = 0; from < sorted.length; from += 1) {
      if (!isReplaced(sorted[from])) {
        continue
      }
      let end = from + 1
      while (isReplaced(sorted[end])) {
        end += 1
      }
      const randomIds = Array.from({ length: end - from }, () => createIdBetween(sorted[from - 1], sorted[end])).toSorted()
      for (const [index, id] of randomIds.entries()) {
        ids.set(sorted[from + index]!, id)
      }
      from = end
    }
  })
  return ids
}

/**
 * Returns a random ID that sorts between two other IDs. If those IDs are close together, the result copies just enough of their prefix to
 * fall between them.
 */
const createIdBetween = (after = '', before = 'g'): string => {
  const neighbor = after || before
  for (let prefixLength = 0, tries = 0; prefixLength < neighbor.length; tries += 1) {
    const id = neighbor.slice(0, prefixLength) + randomUUID().slice(prefixLength)
    if (id > after && id < before) {
      return id
    }
    if (tries % 100 === 99) {
      prefixLength += 1
    }
  }
  return randomUUID()
}
