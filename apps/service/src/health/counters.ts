import type { LookResult, OnConfirmed } from '#ledger'
import { remedyForVendorCode, type LiveEngineSettings } from '#live-engine'
import { counter, histogram } from '#platform'
import type { Operation } from '#room'

const calls = counter(
  'room_ledger_vendor_calls_total',
  'Calls to the vendor, repetitions included, by API and what came of them (ok, refused, throttled, configuration, unknown)',
  ['api', 'outcome'],
)
const held = counter(
  'room_ledger_vendor_calls_held_total',
  'Calls that were not made, by API and cause: busy = the queue was full, away = the vendor could not be reached',
  ['api', 'cause'],
)

/**
 * Counts the calls to the vendor, and logs faults of the configuration.
 * @param onAnswer is called for each answer too
 */
export const watchVendor = (
  log: (level: 'error', message: string) => void,
  onAnswer?: LiveEngineSettings['onAnswer'],
): Pick<LiveEngineSettings, 'onAnswer' | 'onHeld' | 'onConfigurationFault'> => ({
  onAnswer: (api, outcome, tookMs) => {
    calls.inc({ api, outcome })
    onAnswer?.(api, outcome, tookMs)
  },
  onHeld: (api, cause) => held.inc({ api, cause }),
  onConfigurationFault: ({ command, errorCode, errorInfo }) =>
    log(
      'error',
      `the vendor refused ${command} with ${errorCode} (${errorInfo ?? 'no words'}): ${remedyForVendorCode(errorCode) ?? 'room-ledger doctor may know more'}`,
    ),
})

export const looks = counter(
  'room_ledger_drift_looks_total',
  'Rooms that the walk for drift reached, by result: same, different, missing (not recorded yet), skipped, refused, unanswered',
  ['result'],
)
const facts = counter('room_ledger_drift_facts_total', 'Facts that the walk for drift found and no callback had reported, by type', [
  'type',
])

/** @param found types of the facts that the look found */
export const countLook = (result: LookResult, found: readonly string[]): void => {
  looks.inc({ result })
  for (const type of found) facts.inc({ type })
}

const confirmation = histogram(
  'room_ledger_confirmation_seconds',
  'From the request of an operation until a fact confirmed it, by kind and source of the fact (callback, reconciliation)',
  ['kind', 'source'],
  [0.1, 0.3, 1, 3, 10, 30, 60, 300],
)

/** Measures how long an operation waited for its fact. */
export const measureConfirmed: OnConfirmed = ({ kind, requestedAt }, { source, recordedAt }) =>
  confirmation.observe({ kind, source }, Math.max(0, Date.parse(recordedAt) - Date.parse(requestedAt)) / 1000)

const unrecordedOutcomes = counter(
  'room_ledger_operation_outcomes_unrecorded_total',
  'Vendor responses to commands that could not be recorded because the store was unavailable, by kind of operation',
  ['kind'],
)

/** Returns a listener that counts and logs each vendor response that could not be recorded. */
export const reportUnrecordedOutcomes =
  (log: (level: 'error', message: string) => void) =>
  ({ operationId, kind }: Operation, error: Error): void => {
    unrecordedOutcomes.inc({ kind })
    log(
      'error',
      `Could not record the vendor's response to operation ${operationId} (${kind}): ${error.message}. The service will resolve the operation when the store is available again.`,
    )
  }

const forwarded = counter(
  'room_ledger_forwards_total',
  'Attempts to forward a callback: taken, failed (it is tried again), or lost (not recorded, and not tried again)',
  ['target', 'result'],
)
export const countForward = (target: string, result: string): void => forwarded.inc({ target, result })

const attempts = counter('room_ledger_webhook_attempts_total', 'Deliveries that were tried: taken, or failed (it is tried again)', [
  'webhook',
  'result',
])
export const countAttempt = (webhook: string, result: string): void => attempts.inc({ webhook, result })
