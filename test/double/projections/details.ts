import type { StatisticsResp } from '@eventstore/db-client/generated/projections_pb.js'
import type { InMemoryLog } from '../log/log.js'
import { projections } from '../wire/generated.js'
import type { ManagedProjection } from './managed.js'

/** Builds the statistics that the server reports for a projection. */
export const toDetails = (
  log: InMemoryLog,
  { name, config, progress, status, reason, running, lastRunVersion }: ManagedProjection,
): StatisticsResp.Details => {
  const details = new projections.StatisticsResp.Details()
  const position = progress.position || (running?.initialPosition ?? '')
  const isCaughtUp = !running || progress.next >= log.records.length
  details.setName(name)
  details.setEffectivename(name)
  details.setMode('Continuous')
  details.setStatus(status)
  details.setStatereason(reason)
  details.setVersion(String(lastRunVersion))
  details.setEpoch(String(config.epoch))
  details.setPosition(position)
  details.setLastcheckpoint(position)
  // Like the server, report a progress of -1 before the first event.
  details.setProgress(progress.position === '' ? -1 : isCaughtUp ? 100 : (100 * progress.next) / log.records.length)
  details.setPartitionscached(0)
  details.setEventsprocessedafterrestart(String(progress.handled))
  details.setCoreprocessingtime('0')
  details.setBufferedevents('0')
  return details
}
