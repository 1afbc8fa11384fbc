import { findEventsWithoutRecord } from '#ledger'
import type { EventLog } from '#store'
import { formatCount } from '../common/run-command.js'
import { createErrorFinding, type DoctorFinding } from './finding.js'

/** Reports the emptied events that an export cannot prove. */
export const checkLostRecords = async (log: EventLog): Promise<readonly DoctorFinding[]> => {
  const { length } = (await findEventsWithoutRecord(log)) ?? []
  const problem = `a full export breaks off or fails verification, because retention has lost the record of ${formatCount(length, 'emptied event')}`
  return length === 0 ? [] : [createErrorFinding('exports', `${problem}. Start this version of the service, which appends that record`)]
}
