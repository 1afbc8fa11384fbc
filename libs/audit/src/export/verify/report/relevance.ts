// Decides which gaps and restores can affect what a report says. The others appear only in its details.
import type { CoverageGap } from '#room'
import type { VerifierMessage } from '../messages.js'
import type { ExportVerdict } from '../verify-export.js'

/** Both ends are included. A missing end is unbounded. */
interface Period {
  readonly from?: string | null | undefined
  readonly to?: string | null | undefined
}

export const overlapsPeriod = (gap: CoverageGap, { from, to }: Period): boolean =>
  (!from || gap.to === null || gap.to > from) && (!to || gap.from <= to)

/** Returns the time in which a missed callback matters. For one room, that excludes the time before its creation and after its end. */
export const getRelevantPeriod = ({ filter, statement, ownerChanges }: ExportVerdict): Period => {
  const { from = filter.from, to = filter.to } = statement.owners ?? ownerChanges?.trailPeriod ?? {}
  return { from, to }
}

export const splitGaps = (verdict: ExportVerdict): Record<'relevant' | 'unrelated', readonly CoverageGap[]> => {
  const period = getRelevantPeriod(verdict)
  const gaps = verdict.statement.gaps ?? []
  return { relevant: gaps.filter((gap) => overlapsPeriod(gap, period)), unrelated: gaps.filter((gap) => !overlapsPeriod(gap, period)) }
}

/**
 * Returns the notes on restores that were acknowledged before the relevant period, or that lost only a later time. A restore without a gap
 * of its own may have lost anything, so it stays relevant.
 */
export const listUnrelatedRestores = (verdict: ExportVerdict): readonly VerifierMessage[] => {
  const from = getRelevantPeriod(verdict).from ?? ''
  const { relevant, unrelated } = splitGaps(verdict)
  if (relevant.some(({ cause }) => cause === 'restored')) {
    return []
  }
  const laterLosses = unrelated.filter((gap) => gap.cause === 'restored' && gap.from > from)
  const restores = verdict.notes.filter(({ code }) => code === 'restored' || code === 'restored-without')
  const times = restores.map(({ values }) => (values!['restore'] as VerifierMessage).values!['date'] as string)
  const hasLaterLoss = (index: number): boolean =>
    laterLosses.some((loss) => overlapsPeriod(loss, { from: times[index - 1], to: times[index] }))
  return restores.filter((_, index) => times[index]! < from || hasLaterLoss(index))
}
