import type { RecordedEvent } from '#store'
import { handlerLimitMs, type BatchOutcome, type Interpreter } from './interpreter.js'
import { retryWhileStalled, RealmTimeout } from './realm.js'

/**
 * Processes batches of events, and passes each outcome to `keep` before starting the next batch.
 *
 * Setting a timeout is expensive, so the limit for one handler is applied to the whole batch. If the batch exceeds it, the
 * events are rerun one at a time to find out whether a single handler did.
 *
 * @param begin creates an interpreter that resumes from the persisted state
 * @param keep persists an outcome atomically. Its errors propagate to the caller, which must then create a new processor.
 */
export const createProcessor = (begin: () => Interpreter, keep: (events: readonly RecordedEvent[], outcome: BatchOutcome) => void) => {
  let interpreter = begin()

  const oneByOne = (events: readonly RecordedEvent[]): void => {
    let spent = true
    for (const event of events) {
      const outcome = retryWhileStalled(handlerLimitMs, (limit) => {
        if (spent) {
          interpreter = begin()
        }
        spent = true
        const processed = interpreter.process([event], limit)
        spent = false
        return processed
      })
      keep([event], outcome)
    }
  }

  return {
    query: interpreter.query,
    process: (events: readonly RecordedEvent[]): void => {
      let outcome: BatchOutcome
      try {
        outcome = interpreter.process(events)
      } catch (thrown) {
        if (!(thrown instanceof RealmTimeout)) {
          throw thrown
        }
        oneByOne(events)
        return
      }
      keep(events, outcome)
    },
  }
}
