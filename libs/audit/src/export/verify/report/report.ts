import { toBase64 } from '#audit/crypto'
import { isBriefRestart } from '#room'
import { getTypeLimit } from '../../../event-filter.js'
import type { MarkedRow } from '../comparison/row-marks.js'
import type { ExportVerdict } from '../verify-export.js'
import { describeBroadcast } from './broadcast.js'
import { describeGap, isProofNote, listCaveats } from './caveats.js'
import { describeBackdatedFacts, describeComparison, hasChangesToReview } from './comparison.js'
import { buildOwnerTable, buildTakedownTable, type ReportTable } from './owner-table.js'
import { describeOwners } from './owners.js'
import { listUnrelatedRestores, splitGaps } from './relevance.js'
import { createWording, type ReportLanguage, type Wording } from './wording.js'

export interface ReportSection {
  readonly kind:
    | 'problems'
    | 'comparison'
    | 'backdated'
    | 'scope'
    | 'caveats'
    | 'key'
    | 'owners'
    | 'broadcast'
    | 'changes'
    | 'takedowns'
    | 'takedown-counts'
    | 'details'
  readonly title?: string
  readonly table?: ReportTable | undefined
  readonly items?: readonly string[]
  readonly paragraphs?: readonly string[]
}

/** The result of a verification, in words. The command prints it, and the pages display it. It quotes untrusted text from the export. */
export interface VerifierReport {
  readonly outcome: 'verified' | 'to-review' | 'not-compared' | 'rejected'
  readonly headline: string
  readonly sections: readonly ReportSection[]
}

/** @param maxRows Limits the lists of owners, owner changes, takedowns, backdated facts, and rooms. */
export const buildReport = (verdict: ExportVerdict, language: ReportLanguage, maxRows = Infinity): VerifierReport => {
  const wording = createWording(language, verdict.statement.zone)
  const { say, format } = wording
  const { ok, checkpoint, findings, count, events, filtered, fingerprint } = verdict
  if (!ok || !checkpoint) {
    const forgeries = findings.filter(({ kind }) => kind === 'forged')
    const mayBeOutdated = forgeries.every(({ sentence }) => sentence.code === 'unknown-field-changed')
    const advice = say(mayBeOutdated ? 'newer-verifier-advice' : 'forgery-advice')
    const paragraphs = [
      count > findings.length && say('more', { count: count - findings.length }),
      verdict.earlier?.filterNote && format(verdict.earlier.filterNote),
      ...(forgeries.length > 0 ? [advice, say('names-erased-people')] : []),
    ].filter((line) => typeof line === 'string')
    const lacksOnlyProof = count === 1 && findings[0]!.kind === 'not-compared'
    const onlyProblem = lacksOnlyProof ? 'lacks-proof' : 'one-wrong'
    return {
      outcome: lacksOnlyProof ? 'not-compared' : 'rejected',
      headline: say(count === 1 ? onlyProblem : 'not-verified', { count }),
      sections: [{ kind: 'problems', items: findings.map(({ sentence }) => format(sentence)), paragraphs }],
    }
  }
  const sentence = say(filtered ? 'verified-filtered' : 'verified', { events, origin: checkpoint.origin, size: checkpoint.size })
  const needsReview = hasChangesToReview(verdict)
  return {
    outcome: needsReview ? 'to-review' : 'verified',
    headline: needsReview ? say('changes-to-review', { sentence }) : sentence,
    sections: [
      ...buildComparisonSections(verdict, wording, maxRows),
      ...buildOwnersSection(verdict, wording, maxRows),
      ...buildBroadcastSection(verdict, wording),
      { kind: 'scope', title: say('title-scope'), paragraphs: describeScope(verdict, wording) },
      buildCaveatsSection(verdict, wording),
      { kind: 'key', title: say('title-key'), paragraphs: [say('fingerprint', { fingerprint: fingerprint! }), say('compare-fingerprint')] },
      ...buildChangesSection(verdict, wording, maxRows),
      ...buildTakedownsSection(verdict, wording, maxRows),
      { kind: 'details', title: say('title-details'), paragraphs: listDetails(verdict, wording) },
    ],
  }
}

const buildComparisonSections = (verdict: ExportVerdict, wording: Wording, maxRows: number): readonly ReportSection[] => {
  if (!verdict.comparison) {
    return []
  }
  const summary: ReportSection = { kind: 'comparison', ...describeComparison(verdict, wording, maxRows) }
  const { backdatedFacts } = verdict.comparison
  return backdatedFacts.length > 0
    ? [summary, { kind: 'backdated', ...describeBackdatedFacts(backdatedFacts, wording, maxRows) }]
    : [summary]
}

const buildBroadcastSection = ({ statement: { broadcast } }: ExportVerdict, wording: Wording): readonly ReportSection[] =>
  broadcast
    ? [
        {
          kind: 'broadcast',
          title: wording.say('title-broadcast'),
          items: describeBroadcast(broadcast, wording),
          paragraphs: [wording.say('stated-broadcast')],
        },
      ]
    : []

const describeScope = (
  { filter, statement, comparison, ownerChanges }: ExportVerdict,
  { say, formatTime, zone }: Wording,
): readonly string[] => {
  const types = getTypeLimit(filter)
  const { roomId, owner, life, from, to, account = filter.subject } = filter
  const period = { from: from ? formatTime(from) : say('first-record'), to: to ? formatTime(to) : say('export-time'), zone }
  const lines = [
    roomId === undefined ? say('all-rooms') : say('one-room', { roomId }),
    account && say('one-account', { account }),
    owner && say('one-owner', { owner }),
    owner && ownerChanges?.isEmpty ? say('owner-without-broadcasts') : undefined,
    life === undefined ? undefined : say('one-broadcast', { life }),
    types && (types.includes('RoomCreated') && types.includes('SeatsChanged') ? undefined : say('some-types', { types: types.join(', ') })),
    say('period', period),
    statement.createdAt && say('created', { time: formatTime(statement.createdAt) }),
    comparison ? undefined : say('no-comparison'),
  ]
  return lines.filter((line) => line !== undefined)
}

const describeOmitted = (rows: readonly MarkedRow[], maxRows: number, { say }: Wording): readonly string[] => {
  const omitted = rows.slice(maxRows)
  const marked = omitted.filter(({ marks }) => marks?.length).length
  return omitted.length > 0 ? [say(marked > 0 ? 'more-marked-rows' : 'more-owner-changes', { count: omitted.length, marked })] : []
}

const buildOwnersSection = (verdict: ExportVerdict, wording: Wording, maxRows: number): readonly ReportSection[] => {
  const owners = describeOwners(verdict, wording)
  const items = owners.items.slice(0, maxRows)
  const { owners: ownerships = [], markedOwners = [] } = verdict.ownerChanges ?? {}
  const title = wording.say(markedOwners.length > 0 ? 'title-marked-owners' : 'title-owners')
  const paragraphs = [...describeOmitted([...ownerships, ...markedOwners], maxRows, wording), ...owners.paragraphs]
  return items.length + paragraphs.length > 0 ? [{ kind: 'owners', title, items, paragraphs }] : []
}

const buildCaveatsSection = (verdict: ExportVerdict, wording: Wording): ReportSection => {
  const { say } = wording
  const items = listCaveats(verdict, wording)
  const gaps = splitGaps(verdict).unrelated.filter((gap) => !isBriefRestart(gap)).length
  const restores = listUnrelatedRestores(verdict).length
  const paragraphs = [
    items.length === 0 && say('no-caveats'),
    gaps > 0 && say('unrelated-gaps', { count: gaps }),
    restores > 0 && say('unrelated-restores', { count: restores }),
    verdict.notes.some(({ code }) => code === 'sealed') && say('selection-basis'),
    say('caveats-basis'),
  ]
  return { kind: 'caveats', title: say('title-caveats'), items, paragraphs: paragraphs.filter((line) => line !== false) }
}

const buildChangesSection = ({ ownerChanges }: ExportVerdict, wording: Wording, maxRows: number): readonly ReportSection[] => {
  const changes = ownerChanges?.changes
  if (!changes) {
    return []
  }
  const title = wording.say('title-changes', { count: changes.length })
  const table = changes.length > 0 ? buildOwnerTable(changes.slice(0, maxRows), wording) : undefined
  return [{ kind: 'changes', title, table, paragraphs: describeOmitted(changes, maxRows, wording) }]
}

const buildTakedownsSection = ({ ownerChanges, filter }: ExportVerdict, wording: Wording, maxRows: number): readonly ReportSection[] => {
  const takedowns = ownerChanges?.takedowns
  // An auditor who asked about one account also needs to read that there were none.
  if (!takedowns || (takedowns.length === 0 && filter.owner === undefined)) {
    return []
  }
  const title = wording.say('title-takedowns', { count: takedowns.length })
  const table = takedowns.length > 0 ? buildTakedownTable(takedowns.slice(0, maxRows), wording) : undefined
  const count = (name: string): number => takedowns.filter(({ kind, afterTakeover }) => (afterTakeover ? 'takeover' : kind) === name).length
  const counts = wording.say('takedown-counts', { commands: count('command'), others: count('other'), takeovers: count('takeover') })
  const list: ReportSection = { kind: 'takedowns', title, table, paragraphs: describeOmitted(takedowns, maxRows, wording) }
  return table ? [list, { kind: 'takedown-counts', title: wording.say('title-takedown-counts'), paragraphs: [counts] }] : [list]
}

const listDetails = (verdict: ExportVerdict, wording: Wording): readonly string[] => {
  const { checkpoint, filtered, filter, notes, statement } = verdict
  const { relevant, unrelated } = splitGaps(verdict)
  const { say, format } = wording
  const lines = [
    say('root', { root: toBase64(checkpoint!.root) }),
    filtered && say('filter', { filter: JSON.stringify(filter) }),
    ...notes.filter((note) => isProofNote(note) && note.code !== 'continues').map(format),
    statement.unreportedChanges && say('stated-changes'),
    statement.coverageSince && say('coverage-since', { time: statement.coverageSince }),
    ...[...relevant.filter(isBriefRestart), ...unrelated].map((gap) => describeGap(gap, wording)),
    ...listUnrelatedRestores(verdict).map(format),
  ]
  return lines.filter((line) => typeof line === 'string')
}
