import { findCallbackFlaws, type LiveEngine } from '#live-engine'
import type { HealthCheck, Settings } from '#platform'
import { atMostEvery } from '../health/share-answer.js'
import type { CallbackMonitor } from './callback-monitor.js'

interface CheckParts {
  readonly live: LiveEngine
  readonly settings: Pick<Settings, 'live' | 'publicUrl'>
  readonly monitor: Pick<CallbackMonitor, 'lastReceived' | 'unreportedChanges'>
}

/** Milliseconds for which the vendor's answer is reused. */
const askEveryMs = 10_000

/** Whether the vendor is configured to call this ledger, and whether its callbacks are missing all the same. Informational: the service works without. */
export const createCallbackConfigCheck = ({ live, settings, monitor }: CheckParts): HealthCheck => {
  const { publicUrl } = settings
  const ask = atMostEvery(askEveryMs, () => live.getCallbackConfig())
  return {
    name: 'callbacks',
    informational: true,
    check: async () => {
      const found = await ask()
      const [flaw] = found.outcome === 'ok' ? findCallbackFlaws(found.config, { ...settings.live, publicUrl }) : []
      const { lastHour, callbacksMissing } = monitor.unreportedChanges()
      const state = flaw ?? (callbacksMissing ? 'callbacks-missing' : found.outcome === 'ok' ? 'connected' : 'unknown')
      const detail = { state, unreportedChangesLastHour: lastHour, lastReceivedAt: monitor.lastReceived()?.at ?? null }
      return { ok: state === 'connected', detail }
    },
  }
}
