import { readConsumerRegistry, toProgress, type ConsumerRegistration } from '#feed'
import { forwardingStreamNames, getDeliveryState, getForwardingTargetName, maxForwardDelaySeconds } from '#feed/deliveries'
import { openEventLog } from '#ledger/open'
import type { Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { logger } from '../common/logger.js'
import { createErrorFinding, type DoctorFinding } from './finding.js'

/** Names the backends for which callbacks have waited too long. A store that cannot be read is reported by the other checks. */
export const checkForwarding = async ({ eventStore, live }: Settings): Promise<readonly DoctorFinding[]> => {
  const names = live.callbackForwardUrls.map(getForwardingTargetName)
  const log = names.length === 0 ? undefined : await openEventLog(eventStore, logger).catch(() => undefined)
  if (!log) {
    return []
  }
  try {
    const registry = await readConsumerRegistry(log, forwardingStreamNames.registry)
    const targets = names.flatMap((name) => registry.get(name) ?? [])
    return (await Array.fromAsync(targets, (target) => checkTarget(log, target))).flat()
  } catch {
    return []
  } finally {
    await log.close()
  }
}

const checkTarget = async (log: EventLog, target: ConsumerRegistration): Promise<readonly DoctorFinding[]> => {
  const [last] = await Array.fromAsync(log.readStream(forwardingStreamNames.progress + target.name, { direction: 'backwards', limit: 1 }))
  const lanes = Object.values(getDeliveryState({ progress: toProgress(target, last?.data) }).lanes)
  const [oldest] = lanes.toSorted((a, b) => Date.parse(a.since) - Date.parse(b.since))
  if (!oldest || Date.now() - Date.parse(oldest.since) <= maxForwardDelaySeconds * 1000) {
    return []
  }
  const lastError = oldest.why === '' ? '' : ` (last error: ${oldest.why})`
  const summary = `callbacks have been waiting for the backend ${target.name} since ${oldest.since}${lastError}`
  const remedy = 'Repair the backend, or correct its URL in LIVE_CALLBACK_FORWARD_URL. See docs/how-to/keep-your-own-backend.md'
  return [createErrorFinding('forwarding', `${summary}. ${remedy}`)]
}
