import type { Logger } from 'pino'
import type { EventLog } from '#store'
import type { Witness } from './witness.js'

/** Reports that the server has lost events which this process has read, as when it is restored under a running service. */
export const createConnectionWitness = (log: EventLog, logger: Logger): Witness => {
  let recordedCount = 0
  return async () => {
    await log.logReplacements.check()
    const { count } = log.logReplacements
    if (count <= recordedCount) {
      return 'intact'
    }
    const onRecorded = (): void => {
      recordedCount = count
      logger.error(
        'EventStoreDB has lost events, probably in a restore. Retention, erasures, and webhooks are paused. See docs/how-to/restore-a-ledger.md',
      )
    }
    return { onRecorded }
  }
}
