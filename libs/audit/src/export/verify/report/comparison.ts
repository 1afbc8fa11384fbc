import type { CheckpointComparison } from '../comparison/compare-checkpoint.js'
import type { VerifierMessage } from '../messages.js'
import type { MarkedRow } from '../comparison/row-marks.js'
import type { ExportVerdict } from '../verify-export.js'
import type { Wording } from './wording.js'

export const describeMarks = ({ marks = [] }: MarkedRow, { say }: Wording): readonly string[] =>
  marks.map((mark) => say('remark', { remark: { code: `mark-${mark}` } }))

/** Says what the older checkpoint vouches for. The verdict must have a comparison. */
export const describeComparison = (verdict: ExportVerdict, wording: Wording, maxRooms: number) => {
  const { say, format } = wording
  const comparison = verdict.comparison!
  const { isEnclosed, size, rewritten, backdated } = comparison
  const warnings = [isEnclosed && say('enclosed-checkpoint'), size === verdict.checkpoint!.size && say('same-checkpoint')]
  const paragraphs = [
    rewritten + backdated > 0 && say('compare-reports'),
    ...verdict.notes.filter(({ code }) => code === 'continues').map(format),
    !isEnclosed && say('own-checkpoint'),
    verdict.filtered && say('comparison-filtered'),
  ]
  return {
    title: say('title-comparison'),
    items: [...warnings, ...describeCounts(comparison, wording, maxRooms)].filter((line) => line !== false),
    paragraphs: paragraphs.filter((line) => line !== false),
  }
}

const countEvents = (count: number): VerifierMessage => ({ code: count === 1 ? 'one-event-was' : 'events-were', values: { count } })

const describeCounts = (comparison: CheckpointComparison, { say, formatTime }: Wording, maxRooms: number): readonly (string | false)[] => {
  const { unchanged, rewritten, rewrittenRooms, emptied, newestEmptiedAt } = comparison
  const { added, earliestAddedAt, backdated, backdatedRooms, coveredUntil } = comparison
  const withRooms = (sentence: string, roomIds: ReadonlySet<string>): string => {
    const values = { sentence, rooms: [...roomIds].slice(0, maxRooms).join(', '), count: roomIds.size - maxRooms }
    return roomIds.size === 0 ? sentence : say(values.count > 0 ? 'in-many-rooms' : 'in-rooms', values)
  }
  const addedSentence = say('added-events', { eventsWere: countEvents(added) })
  return [
    unchanged > 0 && say('unchanged-events', { eventsWere: countEvents(unchanged) }),
    rewritten > 0 && withRooms(say('rewritten-events', { eventsWere: countEvents(rewritten) }), rewrittenRooms),
    emptied > 0 && say('emptied-events', { eventsWere: countEvents(emptied), time: newestEmptiedAt ? formatTime(newestEmptiedAt) : '–' }),
    added > 0 && (earliestAddedAt ? say('earliest-fact', { sentence: addedSentence, time: formatTime(earliestAddedAt) }) : addedSentence),
    backdated > 0 && withRooms(say('backdated-facts', { count: backdated, time: formatTime(coveredUntil!) }), backdatedRooms),
  ]
}
