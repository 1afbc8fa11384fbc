import type { LinkProps } from '@tanstack/react-router'
import type { Schemas } from '../api/client.js'
import { useShortTimeFormat, useUiStrings } from '../preferences/preferences.js'

/** A health problem. Its text completes the status headline, as in "Running, but callbacks are missing". */
export interface HealthProblem {
  readonly text: string
  /** The page where the user can learn more or fix the problem. */
  readonly to?: LinkProps['to']
  /** Whether the problem prevents the service from working. */
  readonly isFatal?: boolean
}

type Status = Schemas['ServiceStatus']

/** Describes the problems that the service reports, most severe first. */
export const useProblems = (status: Status | undefined): readonly HealthProblem[] => {
  const { health, production } = useUiStrings()
  const texts = health.problems
  const formatShortTime = useShortTimeFormat()
  if (!status) {
    return []
  }
  const { projections, vendor, checkpoint, sink, deliveries, forwards, recentGap } = status
  const describers: Readonly<Record<Status['problems'][number], () => HealthProblem | readonly HealthProblem[]>> = {
    store: () => ({ text: texts.store, isFatal: true }),
    projections: () =>
      projections
        .filter(({ status }) => status !== 'Running')
        .map(({ name, status, stateReason }) => ({ text: texts.stopped(name, stateReason ?? status), isFatal: true })),
    vendor: () => ({ text: texts.vendor(vendor.lastFailure?.cause) }),
    checklist: () =>
      status.checklist
        .filter(({ ok, isUrgent }) => !ok && isUrgent)
        .map(({ id }) => ({ text: texts.urgentStep(production.checks[id] ?? id), to: '/health/production' })),
    clock: () => ({ text: texts.clock(Math.round(status.clock.offsetMs / 1000)) }),
    drift: () => ({ text: texts.drift }),
    callbacks: () => ({ text: texts.callbacks, to: '/callbacks' }),
    'silent-instances': () =>
      status.silentInstances.map(({ id, host, since }) => ({ text: texts.silentInstance(id, host, formatShortTime(since)) })),
    'failing-webhooks': () =>
      deliveries.notTaken.map(({ name, since }) => ({ text: texts.webhook(name, since && formatShortTime(since)), to: '/webhooks' })),
    'paused-webhooks': () => deliveries.pausedByService.map((name) => ({ text: texts.pausedWebhook(name), to: '/webhooks' })),
    gap: () => ({ text: texts.gap(formatShortTime(recentGap!.from), formatShortTime(recentGap!.to!)), to: '/coverage' }),
    retention: () => ({ text: texts.retention }),
    forwards: () => ({ text: texts.forwards(forwards.behind) }),
    checkpoint: () => ({ text: texts.checkpoint(checkpoint.refused!), to: '/audit/integrity' }),
    streams: () => status.streamProblems.map(({ message }) => ({ text: texts.stream(message) })),
    sink: () => ({ text: texts.sink(sink.failure!) }),
    'room-index': () => ({ text: texts.index }),
    // Both read models share one text.
    tree: () => (status.problems.includes('room-index') ? [] : { text: texts.index }),
    consumers: () => ({ text: texts.consumer, to: '/feed' }),
  }
  return status.problems.flatMap((kind) => describers[kind]())
}
