import type { BackdatedFact } from '../comparison/compare-checkpoint.js'
import type { ListedErasure } from '../comparison/erasure-list.js'
import type { VerifierMessage } from '../messages.js'
import type { MarkedRow } from '../comparison/row-marks.js'
import type { ExportVerdict } from '../verify-export.js'
import type { Wording } from './wording.js'

export const describeMarks = ({ marks = [] }: MarkedRow, { say }: Wording): readonly string[] =>
  marks.map((mark) => say('remark', { remark: { code: `mark-${mark}` } }))

export const hasChangesToReview = ({ comparison, earlier }: ExportVerdict): boolean =>
  comparison !== undefined && comparison.rewritten + comparison.emptied + comparison.backdated + (earlier?.leftOut ?? 0) > 0

/** Says what has changed since the earlier audit. The verdict must have a comparison. */
export const describeComparison = (verdict: ExportVerdict, wording: Wording, maxRooms: number) => {
  const { say, format } = wording
  const comparison = verdict.comparison!
  const { isEnclosed, size, uncompared, backdated } = comparison
  const { earlier } = verdict
  const warnings = [isEnclosed && say('enclosed-checkpoint'), size === verdict.checkpoint!.size && say('same-checkpoint')]
  const paragraphs = [
    ...(earlier?.erasures.length ? [say('ask-for-requests'), say('names-erased-people')] : []),
    (uncompared > 0 || (backdated > 0 && !earlier)) && say('compare-reports'),
    earlier?.filterNote !== undefined && format(earlier.filterNote),
    ...verdict.notes.filter(({ code }) => code === 'continues').map(format),
    !isEnclosed && say(earlier ? 'own-export' : 'own-checkpoint'),
    verdict.filtered && say('comparison-filtered'),
  ]
  return {
    title: say('title-comparison'),
    items: [...warnings, ...describeCounts(verdict, wording, maxRooms)].filter((line) => line !== false),
    paragraphs: paragraphs.filter((line) => line !== false),
  }
}

const countEvents = (count: number): VerifierMessage => ({ code: count === 1 ? 'one-event-was' : 'events-were', values: { count } })

const describeErasure = (
  { placeholder, erasureId, people, events, unrelatedPlaces }: ListedErasure,
  { say }: Wording,
  maxItems: number,
) => {
  const join = (items: readonly string[]): string => {
    const list = items.slice(0, maxItems).join(', ') || '–'
    return items.length > maxItems ? say('shortened-list', { list, count: items.length - maxItems }) : list
  }
  const count: VerifierMessage = { code: events === 1 ? 'one-event' : 'many-events', values: { count: events } }
  const values = { people: join(people), events: count }
  const sentence = placeholder === undefined ? say('removal', { ...values, erasureId }) : say('erasure', { ...values, placeholder })
  const code = placeholder === undefined ? 'removal-places' : 'erasure-places'
  return unrelatedPlaces.length > 0 ? say(code, { sentence, places: join(unrelatedPlaces) }) : sentence
}

export const describeBackdatedFacts = (facts: readonly BackdatedFact[], { say, formatTime }: Wording, maxRows: number) => ({
  title: say('title-backdated', { count: facts.length }),
  table: {
    columns: (['column-time', 'column-room', 'column-event', 'column-accounts'] as const).map((code) => say(code)),
    rows: facts
      .slice(0, maxRows)
      .map(({ occurredAt, roomId, type, accounts }) => [formatTime(occurredAt), roomId, type, accounts.join(', ')]),
  },
  paragraphs: [...(facts.length > maxRows ? [say('more-owner-changes', { count: facts.length - maxRows })] : []), say('ask-for-imports')],
})

const describeCounts = (verdict: ExportVerdict, wording: Wording, maxRooms: number): readonly (string | false)[] => {
  const { say, formatTime } = wording
  const comparison = verdict.comparison!
  const { erasures = [], leftOut = 0 } = verdict.earlier ?? {}
  const { unchanged, uncompared, uncomparedRooms, emptied, newestEmptiedAt } = comparison
  const { added, earliestAddedAt, backdated, backdatedRooms, coveredUntil } = comparison
  const withRooms = (sentence: string, roomIds: ReadonlySet<string>): string => {
    const values = { sentence, rooms: [...roomIds].slice(0, maxRooms).join(', '), count: roomIds.size - maxRooms }
    return roomIds.size === 0 ? sentence : say(values.count > 0 ? 'in-many-rooms' : 'in-rooms', values)
  }
  const addedSentence = say('added-events', { eventsWere: countEvents(added) })
  return [
    unchanged > 0 && say('unchanged-events', { eventsWere: countEvents(unchanged) }),
    // This list is never shortened, because a forged erasure could be any of its lines.
    ...erasures.map((erasure) => describeErasure(erasure, wording, maxRooms)),
    uncompared > 0 && withRooms(say('rewritten-events', { eventsWere: countEvents(uncompared) }), uncomparedRooms),
    leftOut > 0 && say('left-out-events', { eventsWere: countEvents(leftOut) }),
    emptied > 0 && say('emptied-events', { eventsWere: countEvents(emptied), time: newestEmptiedAt ? formatTime(newestEmptiedAt) : '–' }),
    added > 0 && (earliestAddedAt ? say('earliest-fact', { sentence: addedSentence, time: formatTime(earliestAddedAt) }) : addedSentence),
    backdated > 0 && withRooms(say('backdated-facts', { count: backdated, time: formatTime(coveredUntil!) }), backdatedRooms),
  ]
}
