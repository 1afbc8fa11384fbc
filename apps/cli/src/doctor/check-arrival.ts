import { readArrivalReport, type ArrivalReport } from '#ledger/coverage'
import { openEventLog } from '#ledger/open'
import type { Settings } from '#platform/settings'
import { logger } from '../common/logger.js'
import { createErrorFinding, createNoteFinding, type DoctorFinding } from './finding.js'

const hourMs = 3_600_000
const filterAdvice =
  "If a proxy or firewall admits only the vendor, admit the probe from the service's IP address, or turn it off with LIVE_CALLBACK_PROBE=false. Then resolve the gaps with POST /v1/coverage/resolutions"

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
  { outage, silentInstances, probeOutageEnds, lostAttributeAt = 0 }: ArrivalReport,
  isConfigCorrect: boolean,
  isProbeEnabled: boolean,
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
      const advice = problem === 'unreachable' ? `${filterAdvice}. ` : ''
      yield createFinding('arrival', `${summary}. ${advice}See docs/how-to/find-a-missing-callback.md`)
    }
  } else if (isProbeEnabled && probeOutageEnds.some((end) => Date.now() - end < 24 * hourMs)) {
    yield createNoteFinding('arrival', `a callback has ended the probe's last outage, but no probe has arrived since. ${filterAdvice}`)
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
