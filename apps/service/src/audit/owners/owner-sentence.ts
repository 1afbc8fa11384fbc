import type { TimeInterval, OwnerLookupResult, TimeBounds } from '#room'
import { describeDoubts, type LookupDoubts } from './coverage-sentence.js'
import type { TimeFormatter } from './time-formatter.js'

export type Language = 'en' | 'zh'

interface OwnerLookup extends LookupDoubts {
  readonly roomId: string
  /** The point in time to describe. Defaults to now. */
  readonly at?: string | undefined
  /** Only events recorded by this time are considered. Defaults to now. */
  readonly knownAt?: string | undefined
  /** The latest retention cutoff that emptied anything. */
  readonly expiredBefore?: string | undefined
}

type IntervalEnd = Pick<TimeInterval, 'until' | 'untilWithin'>

/** Describes who owned a room. If an owner change went unreported, or may have been missed, the text says so instead of guessing. */
export const describeOwner = (
  ownership: OwnerLookupResult,
  lookup: OwnerLookup,
  formatTime: TimeFormatter,
  language: Language = 'en',
): string => {
  const doubts = describeDoubts(lookup, formatTime).map((sentence) => sentence[language])
  return [describeRecordedOwner(ownership, lookup, formatTime, language), ...doubts].join(language === 'zh' ? '' : ' ')
}

const describeRecordedOwner = (
  ownership: OwnerLookupResult,
  lookup: OwnerLookup,
  formatTime: TimeFormatter,
  language: Language,
): string => {
  const { at = '', knownAt, expiredBefore } = lookup
  // The room's first remaining event is not its creation if retention has emptied earlier broadcasts.
  const mayHaveExpired = ownership.is === 'unheard' && expiredBefore !== undefined && (ownership.from === undefined || at < expiredBefore)
  if (mayHaveExpired) {
    const sentence = describeRecordedOwner({ ...ownership, created: false }, { ...lookup, expiredBefore: undefined }, formatTime, language)
    return language === 'zh'
      ? `${sentence}${formatTime(expiredBefore)} 之前的记录可能已按保留期限清除。`
      : `${sentence} Records from before ${formatTime(expiredBefore)} may have expired under the retention policy.`
  }
  if (language === 'zh') {
    const prefix = knownAt === undefined ? '' : `按 ${formatTime(knownAt)} 时的记录：`
    return prefix + describeInChinese(ownership, lookup, formatTime)
  }
  const sentence = describeInEnglish(ownership, lookup, formatTime)
  return knownAt === undefined ? sentence.charAt(0).toUpperCase() + sentence.slice(1) : `As known at ${formatTime(knownAt)}: ${sentence}`
}

const describeInEnglish = (
  ownership: OwnerLookupResult,
  { roomId, at, knownAt, inboxBacklog }: OwnerLookup,
  formatTime: TimeFormatter,
): string => {
  const formatBounds = ({ after, by }: TimeBounds): string =>
    after === null ? `by ${formatTime(by)}` : `between ${formatTime(after)} and ${formatTime(by)}`
  const formatStart = ({ since, sinceWithin }: TimeInterval): string => {
    if (since !== null) {
      return formatTime(since)
    }
    return sinceWithin?.after === null ? `${formatTime(sinceWithin.by)} or earlier` : `some time ${formatBounds(sinceWithin!)}`
  }
  const formatEnd = ({ until, untilWithin }: IntervalEnd): string =>
    until === null ? formatBounds(untilWithin!) : `at ${formatTime(until)}`
  const room = at === undefined ? `room ${roomId}` : `room ${roomId} at ${formatTime(at)}`

  switch (ownership.is) {
    case 'owned': {
      const { owner, until, untilWithin } = ownership
      const opening = `the owner of ${room} ${at === undefined ? 'is' : 'was'} ${owner}`
      const start = formatStart(ownership)
      if (until !== null) {
        return `${opening}, from ${start} until ${formatTime(until)}.`
      }
      if (untilWithin) {
        return `${opening}, from ${start} until ${untilWithin.after === null ? `${formatTime(untilWithin.by)} at the latest` : `some time ${formatBounds(untilWithin)}`}.`
      }
      return at === undefined || knownAt !== undefined || inboxBacklog !== undefined
        ? `${opening}, since ${start}.`
        : `${opening}, who has owned it since ${start} and still does.`
    }
    case 'uncertain': {
      const opening = `the owner of ${room} is unknown`
      const { candidates, firstHeard, by } = ownership
      if (firstHeard) {
        return `${opening}. The first owner reported after that time is ${candidates[0]}, at ${formatTime(by)}.`
      }
      return `${opening}: it was ${candidates.join(' or ')}, or somebody in between whom nobody reported. The owner changed ${formatBounds(ownership)}, but the change was not reported.`
    }
    case 'perhaps-gone':
      return `it is unknown whether ${ownership.candidates.join(' or ')} still owned ${room}, because the room was destroyed ${formatBounds(ownership)}.`
    case 'destroyed': {
      const lastOwner = ownership.last === undefined ? '' : ` Its last known owner was ${ownership.last}.`
      return `nobody owned ${room}, because it was destroyed ${formatEnd(ownership.end)}.${lastOwner}`
    }
    case 'perhaps-back':
      return `the owner of ${room} is unknown. The room was destroyed ${formatEnd(ownership.end)}, but the vendor reported more changes to it after that.`
    case 'unnamed':
      return `the owner of ${room} is unknown, because no owner was reported.`
    case 'unheard': {
      if (ownership.from === undefined) {
        return knownAt === undefined
          ? `the ledger has no record of room ${roomId}.`
          : `room ${roomId} was not yet known at that time, because none of its events had been recorded.`
      }
      const creation = ownership.created ? ', when it was created' : ''
      return `the owner of ${room} is unknown, because the ledger has no record of the room before ${formatTime(ownership.from)}${creation}.`
    }
  }
}

const describeInChinese = (
  ownership: OwnerLookupResult,
  { roomId, at, knownAt, inboxBacklog }: OwnerLookup,
  formatTime: TimeFormatter,
): string => {
  const formatBounds = ({ after, by }: TimeBounds): string =>
    after === null ? `${formatTime(by)} 之前` : `${formatTime(after)} 与 ${formatTime(by)} 之间`
  const formatStart = ({ since, sinceWithin }: TimeInterval): string => {
    if (since !== null) {
      return formatTime(since)
    }
    return sinceWithin?.after === null ? `${formatTime(sinceWithin.by)} 或更早` : `${formatBounds(sinceWithin!)}的某个时间`
  }
  const formatEnd = ({ until, untilWithin }: IntervalEnd): string | undefined =>
    until === null ? untilWithin && formatBounds(untilWithin) : formatTime(until)
  const room = at === undefined ? `房间 ${roomId} 现在` : `房间 ${roomId} ${formatTime(at)} 时`

  switch (ownership.is) {
    case 'owned': {
      const opening = `${room}的房主是 ${ownership.owner}，始于 ${formatStart(ownership)}`
      const end = formatEnd(ownership)
      if (end !== undefined) {
        return `${opening}，止于 ${end}。`
      }
      return knownAt === undefined && inboxBacklog === undefined ? `${opening}，至今仍是房主。` : `${opening}。`
    }
    case 'uncertain':
      return ownership.firstHeard
        ? `${room}的房主未知：此后首次上报的房主是 ${ownership.candidates[0]}（${formatTime(ownership.by)}）。`
        : `${room}的房主未知：可能是 ${ownership.candidates.join(' 或 ')}，也可能是其间未被上报的其他人。房主在 ${formatBounds(ownership)}发生过变更，但没有上报。`
    case 'perhaps-gone':
      return `无法确定${room}是否仍归 ${ownership.candidates.join(' 或 ')} 所有：房间在 ${formatBounds(ownership)}被解散。`
    case 'destroyed': {
      const lastOwner = ownership.last === undefined ? '' : `最后已知的房主是 ${ownership.last}。`
      return `${room}没有房主：房间已在 ${formatEnd(ownership.end)} 被解散。${lastOwner}`
    }
    case 'perhaps-back':
      return `${room}的房主未知：房间已在 ${formatEnd(ownership.end)} 被解散，但服务商此后仍上报了它的变更。`
    case 'unnamed':
      return `${room}的房主未知：从未上报过房主。`
    case 'unheard': {
      if (ownership.from === undefined) {
        return knownAt === undefined ? `账本中没有房间 ${roomId} 的记录。` : `当时尚不知道房间 ${roomId}，因为还没有记录它的任何事件。`
      }
      const creation = ownership.created ? '，即房间创建时' : ''
      return `${room}的房主未知：账本中该房间的最早记录在 ${formatTime(ownership.from)}${creation}。`
    }
  }
}
