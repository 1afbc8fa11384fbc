import { readArrivalReport, type ArrivalReport } from '#ledger/coverage'
import { openEventLog } from '#ledger/open'
import type { Settings } from '#platform/settings'
import { logger } from '../logger.js'
import { createErrorFinding, createNoteFinding, type DoctorFinding } from './finding.js'

const hourMs = 3_600_000

/** Returns undefined if the store cannot be read, which the other checks report. */
export const tryReadArrivalReport = async ({ eventStore, dataDir }: Settings): Promise<ArrivalReport | undefined> => {
  const log = await openEventLog(eventStore, logger).catch(() => undefined)
  const report = log && (await readArrivalReport(log, dataDir).catch(() => undefined))
  await log?.close()
  return report
}

/**
 * Reports the service's own verdict on whether callbacks are arriving.
 * @param isConfigCorrect Whether the vendor's configuration is correct now.
 */
export function* checkArrival(
  { outage, silentInstances, lostAttributeAt = 0 }: ArrivalReport,
  isConfigCorrect: boolean,
): Generator<DoctorFinding> {
  if (outage) {
    const { problem, since } = outage
    const summary = `callbacks have not been arriving since ${since} (${problem})`
    const isRepaired = isConfigCorrect && !['unreachable', 'callbacks-missing', 'rejecting'].includes(problem)
    if (isRepaired) {
      yield createNoteFinding('arrival', `${summary}. The configuration is correct now, and the vendor applies it within two minutes`)
    } else {
      // The check of the connection decides whether callbacks should be enabled yet.
      const createFinding = problem === 'off' ? createNoteFinding : createErrorFinding
      yield createFinding('arrival', `${summary}. See docs/how-to/find-a-missing-callback.md`)
    }
  }
  if (Date.now() - lostAttributeAt < hourMs) {
    const finding = 'in the last hour, a room attribute at the vendor differed from what its callbacks reported. This opens no coverage gap'
    yield createNoteFinding('arrival', `${finding}. GET /v1/callbacks/missing lists the rooms`)
  }
  for (const { id, name, since } of silentInstances) {
    const remedy = `Start it with its DATA_DIR, or if that is lost, call DELETE /v1/instances/${id}`
    yield createNoteFinding('instances', `${name} is silent, and may hold callbacks that it has received since ${since}. ${remedy}`)
  }
}
