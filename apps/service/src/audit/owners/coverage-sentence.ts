import { isResolved, toCoverageGap, type CoverageCause, type GapSpan } from '#room'
import type { TimeFormatter } from './time-formatter.js'

type Translations = { readonly en: string; readonly zh: string }

const causes: Readonly<Record<CoverageCause, Translations>> = {
  'not-running': { en: 'it was not running', zh: '服务未运行' },
  'not-arriving': { en: 'they were not reaching it', zh: '回调未能送达' },
  declared: { en: 'an administrator reported an outage', zh: '管理员报告了一次中断' },
  rejecting: { en: 'it was rejecting them', zh: '服务拒收回调' },
  restored: { en: 'a restore lost that period', zh: '恢复备份时丢失了这段记录' },
  'instance-silent': { en: 'one of its instances stopped reporting', zh: '有实例停止了上报' },
}

/** Says when and why callbacks may have been missed. */
export const describeCoverageGap = (gap: GapSpan, formatTime: TimeFormatter): Translations => {
  const { from, to, cause } = toCoverageGap(gap)
  const period =
    to === null ? { en: `since ${from}`, zh: `自 ${from} 起` } : { en: `from ${from} to ${to}`, zh: `在 ${from} 至 ${to} 期间` }
  return {
    en: formatTime(`The ledger may have missed callbacks ${period.en}, because ${causes[cause].en}.`),
    zh: formatTime(`账本${period.zh}可能漏收了回调，原因是${causes[cause].zh}。`),
  }
}

/** Names a resolved gap, without the doubt that it once caused. */
export const describeResolvedGap = (gap: GapSpan, formatTime: TimeFormatter): string => {
  const { from, to, cause } = toCoverageGap(gap)
  return formatTime(`The ledger recorded a coverage gap from ${from} to ${to} (${cause}).`)
}

/** The reasons why an owner lookup may lack a change. */
export interface LookupDoubts {
  /** The coverage gaps to mention, oldest first. They may be resolved. */
  readonly gaps?: readonly GapSpan[]
  readonly inboxBacklog?: number | undefined
}

/** Returns the sentences that follow the result of an owner lookup. Only the latest gap is described in full. */
export const describeDoubts = ({ gaps: allGaps = [], inboxBacklog }: LookupDoubts, formatTime: TimeFormatter): readonly Translations[] => {
  const gaps = allGaps.filter((gap) => !isResolved(gap))
  const sentences = gaps.slice(-1).map((gap) => describeCoverageGap(gap, formatTime))
  const earlierCount = gaps.length - 1
  if (earlierCount > 0) {
    sentences.push({
      en: `It may also have missed some in ${earlierCount} earlier ${earlierCount === 1 ? 'period' : 'periods'}.`,
      zh: `此前还有 ${earlierCount} 个时段可能漏收。`,
    })
  }
  if (inboxBacklog !== undefined) {
    sentences.push({ en: 'The callbacks in the inbox are not recorded yet.', zh: '收件箱中的回调尚未记录。' })
  }
  if (sentences.length > 0) {
    sentences.push({ en: 'The room may therefore have had another owner.', zh: '因此，当时的房主可能另有其人。' })
  }
  const resolvedCount = allGaps.length - gaps.length
  if (resolvedCount > 0) {
    sentences.push({
      en: `An administrator has resolved ${resolvedCount} coverage ${resolvedCount === 1 ? 'gap' : 'gaps'} in this period.`,
      zh: `管理员已核销该时段内的 ${resolvedCount} 处记录缺口。`,
    })
  }
  return sentences
}
