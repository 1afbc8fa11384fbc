import { formatCredential, isBriefRestart, type CoverageGap } from '#room'
import type { VerifierMessage, VerifierMessageCode } from '../messages.js'
import type { ExportVerdict } from '../verify-export.js'
import { getRelevantPeriod, listUnrelatedRestores, splitGaps } from './relevance.js'
import type { Wording } from './wording.js'

const proofNoteCodes: readonly VerifierMessageCode[] = ['filtered', 'whole-room', 'sealed', 'continues']
const gapCauses = ['not-running', 'not-arriving', 'declared', 'rejecting', 'restored', 'instance-silent'] as const

/** True if a note of the verdict only explains what was proven. Every other note says that something may be missing. */
export const isProofNote = ({ code }: VerifierMessage): boolean => proofNoteCodes.includes(code)

export const describeGap = ({ from, to, cause, resolution }: CoverageGap, { say, formatTime }: Wording): string => {
  // A later release may add a cause.
  const knownCause = gapCauses.find((name) => name === cause)
  const values = {
    from: formatTime(from),
    to: to === null ? say('export-time') : formatTime(to),
    cause: knownCause ? say(`cause-${knownCause}`) : cause,
  }
  if (!resolution) {
    return say('gap', values)
  }
  const { at, by, reason } = resolution
  return say('resolved-gap', { ...values, time: formatTime(at), person: by ? formatCredential(by) : '–', reason: reason ?? '–' })
}

/** Lists every known reason why a verified export may not tell the whole story. */
export const listCaveats = (verdict: ExportVerdict, wording: Wording): readonly string[] => {
  const { statement, filter, notes, ownerChanges } = verdict
  const { say, format, formatTime } = wording
  const { coverageSince, expiredBefore, createdAt, otherNotes } = statement
  const gaps = splitGaps(verdict).relevant
  const unrelatedRestores = listUnrelatedRestores(verdict)
  const caveats = gaps.filter((gap) => !isBriefRestart(gap)).map((gap) => describeGap(gap, wording))
  if (expiredBefore !== undefined) {
    caveats.unshift(say('expired', { time: formatTime(expiredBefore) }))
  }
  // Restarts share one sentence, so that they do not bury an outage.
  if (gaps.some(isBriefRestart)) {
    caveats.push(say('brief-restarts', { count: gaps.filter(isBriefRestart).length }))
  }
  if (coverageSince === undefined) {
    caveats.push(say('no-statement'))
  } else if ((getRelevantPeriod(verdict).from ?? '') < coverageSince) {
    caveats.push(say('before-coverage', { time: formatTime(coverageSince) }))
  }
  if (createdAt !== undefined && createdAt < (filter.to ?? '')) {
    caveats.push(say('period-not-over'))
  }
  const unreportedCount = ownerChanges?.changes?.filter(({ sinceWithin }) => sinceWithin).length
  if (unreportedCount) {
    caveats.push(say('unreported-changes', { count: unreportedCount }))
  }
  if (ownerChanges?.limitation) {
    caveats.push(format(ownerChanges.limitation))
  }
  return [
    ...caveats,
    ...notes.filter((note) => !isProofNote(note) && !unrelatedRestores.includes(note)).map(format),
    ...otherNotes.map((note) => translateRoomNote(note, wording)),
  ]
}

/** Matches the notes of `findUncertainOwnershipPeriods`, which every release writes in English. */
const roomNotePattern = /^Life (\d+): (owner|end of the room) unknown (?:before|between (\S+Z) and) (\S+Z)[:.]/

const translateRoomNote = (note: string, { say, formatBounds }: Wording): string => {
  const [, life, subject, after = null, by] = roomNotePattern.exec(note) ?? []
  if (life === undefined || by === undefined) {
    return say('ledger-note', { note })
  }
  return say(subject === 'owner' ? 'owner-unknown' : 'end-unknown', { life, when: formatBounds({ after, by }) })
}
