import { isBriefRestart, type CoverageGap } from '#room'
import type { StatedOwnership } from '../../statement.js'
import type { MarkedRow } from '../comparison/row-marks.js'
import type { ExportVerdict } from '../verify-export.js'
import { describeMarks } from './comparison.js'
import { overlapsPeriod } from './relevance.js'
import type { Wording } from './wording.js'

/** Says who owned the room, with one item per ownership. An export of all rooms lists only the ownerships with a remark. */
export const describeOwners = (verdict: ExportVerdict, wording: Wording): Record<'items' | 'paragraphs', readonly string[]> => {
  const { filter, statement, ownerChanges } = verdict
  const { say } = wording
  const ownerships = ownerChanges?.owners ?? []
  const gaps = statement.gaps?.filter((gap) => !isBriefRestart(gap) && !gap.resolution) ?? []
  const describe = (ownership: StatedOwnership & MarkedRow): string =>
    [describeOwnership(ownership, gaps, wording), ...describeMarks(ownership, wording)].join(' ')
  const marked = ownerChanges?.markedOwners ?? []
  const items = [
    ...ownerships.map(describe),
    ...marked.map((each) => say('owner-of-room', { roomId: each.roomId, sentence: describe(each) })),
  ]
  if (!statement.owners) {
    return { items, paragraphs: [] }
  }
  const hasOwnerInPeriod = ownerships.map(getLatestEnd).some((end) => end === undefined || end > (filter.from ?? ''))
  return { items, paragraphs: [...(hasOwnerInPeriod ? [] : [say('no-owner')]), say('stated-owners')] }
}

const getLatestEnd = ({ until, untilWithin }: StatedOwnership): string | undefined => until ?? untilWithin?.by

const describeOwnership = (
  ownership: StatedOwnership,
  gaps: readonly CoverageGap[],
  { say, formatTime, formatBounds }: Wording,
): string => {
  const { account: owner, since, sinceWithin, until, untilWithin } = ownership
  const start = since === null ? say('some-time', { when: formatBounds(sinceWithin!) }) : formatTime(since)
  const end = untilWithin ? say('some-time', { when: formatBounds(untilWithin) }) : until && formatTime(until)
  const statement = end === null ? say('owner-since', { owner, start }) : say('owner-period', { owner, start, end })
  const sentence = ownership.possible ? say('owner-possible', { sentence: statement }) : statement
  const period = { from: since ?? sinceWithin!.after, to: getLatestEnd(ownership) }
  return gaps.some((gap) => overlapsPeriod(gap, period)) ? say('owner-in-gap', { sentence }) : sentence
}
