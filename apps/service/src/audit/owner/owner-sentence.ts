import type { Interval, OwnerAnswer, Within } from '#room'
import type { ShowTimes } from '../report/report-times.js'

export type Language = 'en' | 'zh'

interface Question {
  readonly roomId: string
  /** Absent: now. */
  readonly at?: string | undefined
  /** The answer is the one that the ledger would have given then. Absent: now. */
  readonly knownAt?: string | undefined
}

/** One sentence or two that answer who owned a room. They claim no more than is known: any number of changes may be unreported. */
export const ownerSentence = (answer: OwnerAnswer, question: Question, time: ShowTimes, language: Language = 'en'): string => {
  const { knownAt } = question
  if (language === 'zh') return (knownAt === undefined ? '' : `按 ${time(knownAt)} 时的记录：`) + chinese(answer, question, time)
  const sentence = english(answer, question, time)
  return knownAt === undefined ? sentence.charAt(0).toUpperCase() + sentence.slice(1) : `As known at ${time(knownAt)}: ${sentence}`
}

const english = (answer: OwnerAnswer, { roomId, at, knownAt }: Question, time: ShowTimes): string => {
  const between = ({ after, by }: Within): string => (after === null ? `by ${time(by)}` : `between ${time(after)} and ${time(by)}`)
  const from = ({ since, sinceWithin }: Interval): string =>
    since !== null ? time(since) : sinceWithin?.after === null ? `${time(sinceWithin.by)} at the latest` : `a time ${between(sinceWithin!)}`
  const ended = ({ until, untilWithin }: Pick<Interval, 'until' | 'untilWithin'>): string =>
    until === null ? between(untilWithin!) : `at ${time(until)}`
  const room = `room ${roomId}${at === undefined ? '' : ` at ${time(at)}`}`
  switch (answer.is) {
    case 'owned': {
      const { owner, until, untilWithin } = answer
      const was = `the owner of ${room} ${at === undefined ? 'is' : 'was'} ${owner}, from ${from(answer)}`
      if (until !== null || untilWithin) return `${was} until ${until === null ? `a time ${between(untilWithin!)}` : time(until)}.`
      return at === undefined || knownAt !== undefined ? `${was} on.` : `${was} on, and still is.`
    }
    case 'uncertain': {
      const unknown = `who owned ${room} is not known: `
      const { candidates, firstHeard, by } = answer
      if (firstHeard) return `${unknown}the first owner reported after that is ${candidates[0]}, at ${time(by)}.`
      return `${unknown}${candidates.join(' or ')}, or somebody in between whom nobody reported. What changed ${between(answer)} was not reported.`
    }
    case 'perhaps-gone':
      return `whether ${answer.candidates.join(' or ')} still owned ${room} is not known: the room was destroyed ${between(answer)}.`
    case 'destroyed': {
      const { end, last } = answer
      const before = last === undefined ? '' : ` Its last known owner was ${last}.`
      return `nobody owned ${room}: it was destroyed ${ended(end)}.${before}`
    }
    case 'perhaps-back':
      return `who owned ${room} is not known: it was destroyed ${ended(answer.end)}, and the platform reported more of it after that.`
    case 'unnamed':
      return `who owned ${room} is not known: nobody reported an owner.`
    case 'unheard':
      if (answer.from === undefined) return `the ledger knows no room ${roomId}.`
      return `no owner of ${room} is known: the ledger has nothing of it before ${time(answer.from)}${answer.created ? ', when it was created' : ''}.`
  }
}

const chinese = (answer: OwnerAnswer, { roomId, at, knownAt }: Question, time: ShowTimes): string => {
  const between = ({ after, by }: Within): string => (after === null ? `${time(by)} 之前` : `${time(after)} 与 ${time(by)} 之间`)
  const from = ({ since, sinceWithin }: Interval): string =>
    since !== null ? time(since) : sinceWithin?.after === null ? `最迟 ${time(sinceWithin.by)}` : between(sinceWithin!)
  const until = ({ until, untilWithin }: Pick<Interval, 'until' | 'untilWithin'>): string | undefined =>
    until !== null ? time(until) : untilWithin && between(untilWithin)
  const when = at === undefined ? ' 现在' : ` ${time(at)} 时`
  const room = `房间 ${roomId}${when}`
  switch (answer.is) {
    case 'owned': {
      const end = until(answer)
      return `${room}的房主是 ${answer.owner}，从 ${from(answer)} ${end === undefined ? (knownAt === undefined ? '起，至今仍是。' : '起。') : `到 ${end}。`}`
    }
    case 'uncertain':
      return answer.firstHeard
        ? `${room}的房主未知：此后首次上报的房主是 ${answer.candidates[0]}（${time(answer.by)}）。`
        : `${room}的房主未知：${answer.candidates.join(' 或 ')}，或其间无人上报的其他人。${between(answer)}的变更没有上报。`
    case 'perhaps-gone':
      return `${room}是否仍归 ${answer.candidates.join(' 或 ')} 未知：房间在 ${between(answer)}被解散。`
    case 'destroyed':
      return `${room}没有房主：房间已在 ${until(answer.end)} 被解散。${answer.last === undefined ? '' : `最后已知的房主是 ${answer.last}。`}`
    case 'perhaps-back':
      return `${room}的房主未知：房间已在 ${until(answer.end)} 被解散，但平台此后仍上报了它的变更。`
    case 'unnamed':
      return `${room}的房主未知：无人上报过房主。`
    case 'unheard':
      return answer.from === undefined
        ? `账本中没有房间 ${roomId}。`
        : `${room}没有已知的房主：账本中关于它的最早记录在 ${time(answer.from)}${answer.created ? '，即房间创建时' : ''}。`
  }
}
