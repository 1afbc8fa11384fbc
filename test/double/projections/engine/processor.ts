import type { RecordedEvent } from '#store'
import { handlerLimitMs, type BatchOutcome, type Interpreter } from './interpreter.js'
import { retryWhileStalled, RealmTimeout } from './realm.js'

/**
 * Processes batches of events, and passes each outcome to `persist` before starting the next batch.
 *
 * Setting a timeout is expensive, so the limit for one handler is applied to the whole batch. If the batch exceeds it, the
 * events are rerun one at a time to find out whether a single handler exceeded the limit.
 *
 * @param startInterpreter creates an interpreter that resumes from the persisted state
 * @param persist persists an outcome atomically. Its errors propagate to the caller, which must then create a new processor.
 */
export const createProcessor = (
  startInterpreter: () => Interpreter,
  persist: (events: readonly RecordedEvent[], outcome: BatchOutcome) => void,
) => {
  let interpreter = startInterpreter()

  const processIndividually = (events: readonly RecordedEvent[]): void => {
    let needsNewInterpreter = true
    for (const event of events) {
      const outcome = retryWhileStalled(handlerLimitMs, (limit) => {
        if (needsNewInterpreter) {
          interpreter = startInterpreter()
        }
        needsNewInterpreter = true
        const eventOutcome = interpreter.process([event], limit)
        needsNewInterpreter = false
        return eventOutcome
      })
      persist([event], outcome)
    }
  }

  return {
    query: interpreter.query,
    process: (events: readonly RecordedEvent[]): void => {
      let outcome: BatchOutcome
      try {
        outcome = interpreter.process(events)
      } catch (error) {
        if (!(error instanceof RealmTimeout)) {
          throw error
        }
        processIndividually(events)
        return
      }
      persist(events, outcome)
    },
  }
}
