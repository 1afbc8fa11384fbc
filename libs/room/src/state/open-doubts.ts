import type { RecordedFact } from '../events/events.js'
import { isOkFinding } from '../events/ok-finding.js'
import { getReportedInfo, type RoomTimelineEntry } from '../time/timeline.js'

/**
 * Follows a timeline, and tells whether a later fact will decide how certain an earlier value is. That holds for a value that only the
 * vendor's OK has shown, and for a report that an open room is gone, until the next report about the same field.
 */
export class OpenDoubts {
  /** The time of each doubtful report, by field. */
  readonly #reportTimes = new Map<string, string>()

  get isEmpty(): boolean {
    return this.#reportTimes.size === 0
  }

  add({ fact, summary, at, beginsLife }: RoomTimelineEntry<RecordedFact>): void {
    if (beginsLife) {
      this.#reportTimes.clear()
    }
    const listFields = (): readonly string[] => [...(summary.to === undefined ? [] : ['owner']), ...Object.keys(getReportedInfo(fact))]
    if (summary.exists === false || isOkFinding(summary)) {
      for (const field of summary.exists === false ? ['status'] : listFields()) {
        this.#reportTimes.set(field, at)
      }
    } else if (!this.isEmpty) {
      for (const field of ['status', ...listFields()].filter((name) => this.#reportTimes.get(name) !== at)) {
        this.#reportTimes.delete(field)
      }
    }
  }
}
