/** The part of a report that compares an export with an earlier audit. `say` returns a message's text, which is in `../messages.ts`. */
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

/**
 * Says what has changed since the earlier audit. The verdict must have a comparison.
 * @param maxItems The most rooms or people that one sentence names.
 */
export const describeComparison = (verdict: ExportVerdict, wording: Wording, maxItems: number) => ({
  title: wording.say('title-comparison'),
  items: [
    ...warnAboutCheckpoint(verdict, wording),
    ...describeEarlierEvents(verdict, wording, maxItems),
    ...describeAddedEvents(verdict, wording, maxItems),
  ],
  paragraphs: [...adviseAuditor(verdict, wording), ...describeBasis(verdict, wording)],
})

/** Warns of an older checkpoint that proves nothing, because it came with the export, or because it is as new as the export. */
const warnAboutCheckpoint = ({ comparison, checkpoint }: ExportVerdict, { say }: Wording): readonly string[] => {
  const { isEnclosed, size } = comparison!
  const warnings: string[] = []
  if (isEnclosed) {
    warnings.push(say('enclosed-checkpoint'))
  }
  if (size === checkpoint!.size) {
    warnings.push(say('same-checkpoint'))
  }
  return warnings
}

/** Says what has become of the events that the older checkpoint covers. */
const describeEarlierEvents = ({ comparison, earlier }: ExportVerdict, wording: Wording, maxItems: number): readonly string[] => {
  const { say, formatTime } = wording
  const { unchanged, uncompared, uncomparedRooms, emptied, newestEmptiedAt } = comparison!
  const { erasures = [], leftOut = 0 } = earlier ?? {}
  const lines: string[] = []
  if (unchanged > 0) {
    lines.push(say('unchanged-events', { eventsWere: countEvents(unchanged) }))
  }
  // This list is never shortened, because a forged erasure could be any of its lines.
  for (const erasure of erasures) {
    lines.push(describeErasure(erasure, wording, maxItems))
  }
  if (uncompared > 0) {
    const sentence = say('rewritten-events', { eventsWere: countEvents(uncompared) })
    lines.push(appendRooms(sentence, uncomparedRooms, wording, maxItems))
  }
  if (leftOut > 0) {
    lines.push(say('left-out-events', { eventsWere: countEvents(leftOut) }))
  }
  if (emptied > 0) {
    lines.push(say('emptied-events', { eventsWere: countEvents(emptied), time: newestEmptiedAt ? formatTime(newestEmptiedAt) : '–' }))
  }
  return lines
}

/** Counts the events that were added after the older checkpoint, and the backdated facts among them. */
const describeAddedEvents = ({ comparison }: ExportVerdict, wording: Wording, maxItems: number): readonly string[] => {
  const { say, formatTime } = wording
  const { added, earliestAddedAt, backdated, backdatedRooms, coveredUntil } = comparison!
  const lines: string[] = []
  if (added > 0) {
    const sentence = say('added-events', { eventsWere: countEvents(added) })
    lines.push(earliestAddedAt ? say('earliest-fact', { sentence, time: formatTime(earliestAddedAt) }) : sentence)
  }
  if (backdated > 0) {
    const sentence = say('backdated-facts', { count: backdated, time: formatTime(coveredUntil!) })
    lines.push(appendRooms(sentence, backdatedRooms, wording, maxItems))
  }
  return lines
}

/** Tells the auditor how to check the changes that the verifier cannot judge. */
const adviseAuditor = ({ comparison, earlier }: ExportVerdict, { say }: Wording): readonly string[] => {
  const { uncompared, backdated } = comparison!
  const paragraphs: string[] = []
  if (earlier && earlier.erasures.length > 0) {
    paragraphs.push(say('ask-for-requests'), say('names-erased-people'))
  }
  const needsEarlierExport = uncompared > 0 || (backdated > 0 && !earlier)
  if (needsEarlierExport) {
    paragraphs.push(say('compare-reports'))
  }
  return paragraphs
}

/** Says what the export was compared with, and how a filter limits the comparison. */
const describeBasis = ({ comparison, earlier, notes, filtered }: ExportVerdict, { say, format }: Wording): readonly string[] => {
  const paragraphs: string[] = []
  if (earlier?.filterNote !== undefined) {
    paragraphs.push(format(earlier.filterNote))
  }
  const consistencyNotes = notes.filter(({ code }) => code === 'continues')
  paragraphs.push(...consistencyNotes.map(format))
  if (!comparison!.isEnclosed) {
    paragraphs.push(say(earlier ? 'own-export' : 'own-checkpoint'))
  }
  if (filtered) {
    paragraphs.push(say('comparison-filtered'))
  }
  return paragraphs
}

/** Returns the subject and verb of a sentence, such as "3 events were". */
const countEvents = (count: number): VerifierMessage => ({ code: count === 1 ? 'one-event-was' : 'events-were', values: { count } })

const appendRooms = (sentence: string, roomIds: ReadonlySet<string>, { say }: Wording, maxItems: number): string => {
  if (roomIds.size === 0) {
    return sentence
  }
  const rooms = [...roomIds].slice(0, maxItems).join(', ')
  const omittedCount = roomIds.size - maxItems
  return omittedCount > 0 ? say('in-many-rooms', { sentence, rooms, count: omittedCount }) : say('in-rooms', { sentence, rooms })
}

/** An erasure that left no placeholder has only removed names or text, and is described as a removal. */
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
