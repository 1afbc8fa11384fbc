import type { EventLog } from '#store'
import { readLastRestoreMark } from '../common/history-marks.js'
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
      await store.logReplacements?.check()
    }
    const replacements = store.logReplacements?.count ?? 0
    const { lastReport } = tracker.takeSnapshot()
    const reportedAt = lastReport?.until ?? -Infinity
    const isReportLost = lastReport !== undefined && !log.hasReport(lastReport)
    // A backup can be newer than the last report, and a new data directory knows of no report.
    const markedAt = this.isFirstCheck ? await this.findMarkAfter(reportedAt) : undefined

    if (isReportLost || markedAt !== undefined || replacements > this.handledReplacements) {
      // The callbacks in the inbox have survived.
      const lostUntil = Math.min(markedAt ?? log.now(), tracker.waitingSince ?? Infinity)
      const isRecordedByOther =
        isReportLost && markedAt === undefined && log.observedGaps.some(({ cause, to }) => cause === 'restored' && to > reportedAt)
      if (!isRecordedByOther) {
        await log.recordRestore(lostUntil)
        await log.refresh()
      }
      tracker.forgetBefore(lostUntil)
    }
    this.isFirstCheck = false
    this.handledReplacements = replacements
  }

  /** Returns the time of a restore mark that is newer than `time`, and that no report follows. */
  private async findMarkAfter(time: number): Promise<number | undefined> {
    const mark = await readLastRestoreMark(this.store)
    const markedAt = mark && !this.log.hasReportAfter(mark.position) ? Date.parse(mark.restoredAt) : undefined
    return markedAt !== undefined && markedAt >= time ? markedAt : undefined
  }
}
