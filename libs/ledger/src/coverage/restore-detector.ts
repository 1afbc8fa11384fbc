import type { EventLog } from '#store'
import { readLastRestoreMark, type RestoreMark } from '../common/history-marks.js'
import type { CoverageLog } from './coverage-log.js'
import type { RunTracker } from './run-tracker.js'

/** Notices that the store has returned to an earlier state, before a report claims the lost time as covered. */
export class RestoreDetector {
  private isFirstCheck = true
  private handledReplacements = 0

  constructor(
    private readonly store: EventLog,
    private readonly log: CoverageLog,
    private readonly tracker: RunTracker,
  ) {}

  /**
   * Records the gap of a restore, if there was one. Call it after a refresh of the log.
   * @throws StoreUnavailableError
   */
  async check({ isReportDue }: { readonly isReportDue: boolean }): Promise<void> {
    const { store, log, tracker } = this
    if (isReportDue) {
      await store.logReplacements.check()
    }
    const replacements = store.logReplacements.count
    const { lastReport } = tracker.takeSnapshot()
    const reportedAt = lastReport?.until ?? -Infinity
    const isReportLost = lastReport !== undefined && !log.hasReport(lastReport)
    // A backup can be newer than the last report, and a new data directory knows of no report.
    const mark = this.isFirstCheck ? await this.findUnreportedMark() : undefined
    const markedAt = mark && Date.parse(mark.restoredAt) >= reportedAt ? Date.parse(mark.restoredAt) : undefined

    if (isReportLost || markedAt !== undefined || replacements > this.handledReplacements) {
      // The callbacks in the inbox have survived.
      const lostUntil = Math.min(markedAt ?? log.now(), tracker.waitingSince ?? Infinity)
      const isRecordedByOther =
        isReportLost && markedAt === undefined && log.observedGaps.some(({ cause, to }) => cause === 'restored' && to > reportedAt)
      if (!isRecordedByOther) {
        await log.recordRestore(lostUntil, mark?.lostSince)
        await log.refresh()
      }
      tracker.forgetBefore(lostUntil)
    }
    this.isFirstCheck = false
    this.handledReplacements = replacements
  }

  /** Returns the last restore mark, if no report follows it. */
  private async findUnreportedMark(): Promise<RestoreMark | undefined> {
    const mark = await readLastRestoreMark(this.store)
    return mark && !this.log.hasReportAfter(mark.position) ? mark : undefined
  }
}
