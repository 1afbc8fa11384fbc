import { checkpointStreamName } from '#audit'
import { createCursorResolver, readConsumerRegistry, toProgress, type ConsumerRegistration } from '#feed'
import { forwardingStreamNames, getDeliveryState, getForwardingTargetName, isStranded, maxForwardDelaySeconds } from '#feed/deliveries'
import { callbackStreams } from '#ledger'
import { openEventLog } from '#ledger/open'
import type { Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { logger } from '../common/logger.js'
import { createErrorFinding, type DoctorFinding } from './finding.js'

/** Names the backends for which callbacks have waited too long, or were left behind. A store that cannot be read is reported by the other checks. */
export const checkForwarding = async ({ eventStore, live }: Settings): Promise<readonly DoctorFinding[]> => {
  const names = live.callbackForwardUrls.map(getForwardingTargetName)
  const log = await openEventLog(eventStore, logger).catch(() => undefined)
  if (!log) {
    return []
  }
  try {
    const registry = await readConsumerRegistry(log, forwardingStreamNames.registry)
    const check = (target: ConsumerRegistration) =>
      names.includes(target.name) ? checkTarget(log, target) : checkRemovedTarget(log, target)
    return (await Array.fromAsync(registry.values(), check)).flat()
  } catch {
    return []
  } finally {
    await log.close()
  }
}

const readTarget = async (log: EventLog, registration: ConsumerRegistration) => {
  const stream = forwardingStreamNames.progress + registration.name
  const [last] = await Array.fromAsync(log.readStream(stream, { direction: 'backwards', limit: 1 }))
  return { registration, progress: toProgress(registration, last?.data) }
}

const checkRemovedTarget = async (log: EventLog, target: ConsumerRegistration): Promise<readonly DoctorFinding[]> => {
  const deps = { store: log, prefixes: callbackStreams, since: createCursorResolver(log, checkpointStreamName).locateTime }
  if (!(await isStranded(deps, await readTarget(log, target)))) {
    return []
  }
  const summary = `callbacks are still waiting for the backend ${target.name}, which is no longer in LIVE_CALLBACK_FORWARD_URL`
  const remedy = `Add its URL again, or skip them with POST /v1/forwards/${target.name}/skip. See docs/reference/callbacks.md#changed-urls`
  return [createErrorFinding('forwarding', `${summary}. ${remedy}`)]
}

const checkTarget = async (log: EventLog, target: ConsumerRegistration): Promise<readonly DoctorFinding[]> => {
  const lanes = Object.values(getDeliveryState(await readTarget(log, target)).lanes)
  const [oldest] = lanes.toSorted((a, b) => Date.parse(a.since) - Date.parse(b.since))
  if (!oldest || Date.now() - Date.parse(oldest.since) <= maxForwardDelaySeconds * 1000) {
    return []
  }
  const lastError = oldest.why === '' ? '' : ` (last error: ${oldest.why})`
  const summary = `callbacks have been waiting for the backend ${target.name} since ${oldest.since}${lastError}`
  const remedy = 'Repair the backend, or correct its URL in LIVE_CALLBACK_FORWARD_URL. See docs/how-to/keep-your-own-backend.md'
  return [createErrorFinding('forwarding', `${summary}. ${remedy}`)]
}
