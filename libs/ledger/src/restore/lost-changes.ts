import type { EventLog, RecordedEvent } from '#store'
import { restoreMarksStream } from '../common/history-marks.js'
import { callbackStreams, coverageStream } from '../common/streams.js'
import type { LedgerComparison } from './compare-ledgers.js'

/** A callback without a time of its own, such as a gift, is dated by its receipt, which is a moment after the change. */
const transitMs = 2_000

/** Returns when the change that an event reports can have happened at the earliest, or NaN. */
const getChangeTime = ({ metadata }: RecordedEvent): number =>
  Date.parse(String(metadata['occurredAfter'] ?? metadata['occurredAt'])) - transitMs

/** Returns when the period that an earlier restore lost begins, or NaN for any other event. */
const getStartOfEarlierLoss = ({ data }: RecordedEvent): number => Number(data['cause'] === 'restored' ? data['from'] : data['lostSince'])

/**
 * Finds the earliest change that only the replaced ledger has. A late callback, a backlog, or an import can lie long before the backup.
 * @returns Unix milliseconds, or Infinity if there is no such change. `isComplete` is false if damage ended the search early.
 */
export const findEarliestLostChange = async (
  replaced: EventLog,
  { sharedUpTo, unsharedStreams }: LedgerComparison,
): Promise<{ readonly earliestLostAt: number; readonly isComplete: boolean }> => {
  // The backup also lacks what an earlier restore lost, unless this restore undoes that one.
  const lossStreams = unsharedStreams.size === 0 ? [coverageStream, restoreMarksStream] : []
  let earliestLostAt = Infinity
  try {
    for await (const event of replaced.readAll({ after: sharedUpTo.replaced, prefixes: [...callbackStreams, ...lossStreams] })) {
      const time = lossStreams.includes(event.stream) ? getStartOfEarlierLoss(event) : getChangeTime(event)
      if (time < earliestLostAt) {
        earliestLostAt = time
      }
    }
    return { earliestLostAt, isComplete: true }
  } catch {
    return { earliestLostAt, isComplete: false }
  }
}
