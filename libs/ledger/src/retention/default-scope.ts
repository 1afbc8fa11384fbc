import { ledgerStreamName, readFirstOwnEvent, type EventLog } from '#store'
import { retentionPausesStream } from '../common/streams.js'

/**
 * Up to release 0.14.0, `RETENTION_SCOPE` defaulted to `rooms`, and nothing recorded whether retention ran. So the default of `all` applies
 * to a ledger from such a release only after an administrator has confirmed it.
 */
export const isDefaultScopeConfirmed = async (log: EventLog): Promise<boolean> => {
  const events = [await readFirstOwnEvent(log, ledgerStreamName), ...(await Array.fromAsync(log.readStream(retentionPausesStream)))]
  return events.some((event) => event?.data['confirmsDefaultScope'] === true)
}
