import { toBase64 } from '#audit/crypto'
import { isBriefRestart, type OwnerTrailItem } from '#room'
import type { ExportVerdict } from '../verify-export.js'
import { describeGap, isProofNote, listCaveats } from './caveats.js'
import { buildOwnerTable, type ReportTable } from './owner-table.js'
import { createWording, type ReportLanguage, type Wording } from './wording.js'

export interface ReportSection {
  readonly kind: 'problems' | 'scope' | 'caveats' | 'key' | 'owners' | 'changes' | 'details'
  readonly title?: string
  readonly table?: ReportTable | undefined
  readonly items?: readonly string[]
  readonly paragraphs?: readonly string[]
}

/** The result of a verification, in words. The command prints it, and the pages display it. It quotes untrusted text from the export. */
export interface VerifierReport {
  readonly headline: string
  readonly sections: readonly ReportSection[]
}

/** @param maxRows Limits the lists of owners and owner changes. */
export const buildReport = (verdict: ExportVerdict, language: ReportLanguage, maxRows = Infinity): VerifierReport => {
  const wording = createWording(language, verdict.statement.zone)
  const { say, format } = wording
  const { ok, checkpoint, findings, count, events, filtered, fingerprint } = verdict
  if (!ok || !checkpoint) {
    const paragraphs = count > findings.length ? [say('more', { count: count - findings.length })] : []
    return {
      headline: say(count === 1 ? 'one-wrong' : 'not-verified', { count }),
      sections: [{ kind: 'problems', items: findings.map(({ sentence }) => format(sentence)), paragraphs }],
    }
  }
  const caveats = listCaveats(verdict, wording)
  const isSealedSelection = verdict.notes.some(({ code }) => code === 'sealed')
  const conclusion = [caveats.length === 0 && say('no-caveats'), isSealedSelection && say('selection-basis'), say('caveats-basis')]
  return {
    headline: say(filtered ? 'verified-filtered' : 'verified', { events, origin: checkpoint.origin, size: checkpoint.size }),
    sections: [
      { kind: 'scope', paragraphs: describeScope(verdict, wording) },
      { kind: 'caveats', title: say('title-caveats'), items: caveats, paragraphs: conclusion.filter((line) => line !== false) },
      { kind: 'key', title: say('title-key'), paragraphs: [say('fingerprint', { fingerprint: fingerprint! }), say('compare-fingerprint')] },
      ...buildOwnerSections(verdict, wording, maxRows),
      { kind: 'details', title: say('title-details'), paragraphs: listDetails(verdict, wording) },
    ],
  }
}

const describeScope = ({ filter, statement, notes }: ExportVerdict, { say, format, formatTime, zone }: Wording): readonly string[] => {
  const { roomId, from, to, account = filter.subject } = filter
  const period = { from: from ? formatTime(from) : say('first-record'), to: to ? formatTime(to) : say('export-time'), zone }
  const comparison = notes.find(({ code }) => code === 'continues')
  const lines = [
    roomId === undefined ? say('all-rooms') : say('one-room', { roomId }),
    account && say('one-account', { account }),
    say('period', period),
    statement.createdAt && say('created', { time: formatTime(statement.createdAt) }),
    comparison && format(comparison),
  ]
  return lines.filter((line) => line !== undefined)
}

const buildOwnerSections = ({ ownerChanges }: ExportVerdict, wording: Wording, maxRows: number): readonly ReportSection[] => {
  const { say } = wording
  const { owners = [], changes } = ownerChanges ?? {}
  const describeOmitted = ({ length }: readonly unknown[]): readonly string[] =>
    length > maxRows ? [say('more-owner-changes', { count: length - maxRows })] : []
  const sections: ReportSection[] = []
  if (changes) {
    const table = changes.length > 0 ? buildOwnerTable(changes.slice(0, maxRows), wording) : undefined
    sections.push({ kind: 'changes', title: say('title-changes', { count: changes.length }), table, paragraphs: describeOmitted(changes) })
  }
  if (owners.length > 0) {
    const items = owners.slice(0, maxRows).map((owner) => describeOwner(owner, wording))
    sections.push({ kind: 'owners', title: say('title-owners'), items, paragraphs: describeOmitted(owners) })
  }
  return sections
}

const describeOwner = (
  { to, since, sinceWithin, until, untilWithin }: OwnerTrailItem,
  { say, formatTime, formatBounds }: Wording,
): string => {
  const start = since === null ? say('some-time', { when: formatBounds(sinceWithin!) }) : formatTime(since)
  const end = untilWithin ? say('some-time', { when: formatBounds(untilWithin) }) : until && formatTime(until)
  return end === null ? say('owner-since', { owner: to, start }) : say('owner-period', { owner: to, start, end })
}

const listDetails = ({ checkpoint, filtered, filter, notes, statement }: ExportVerdict, wording: Wording): readonly string[] => {
  const { say, format } = wording
  const lines = [
    say('root', { root: toBase64(checkpoint!.root) }),
    filtered && say('filter', { filter: JSON.stringify(filter) }),
    ...notes.filter((note) => isProofNote(note) && note.code !== 'continues').map(format),
    statement.unreportedChanges && say('stated-changes'),
    statement.coverageSince && say('coverage-since', { time: statement.coverageSince }),
    ...(statement.gaps ?? []).filter(isBriefRestart).map((gap) => describeGap(gap, wording)),
  ]
  return lines.filter((line) => typeof line === 'string')
}
