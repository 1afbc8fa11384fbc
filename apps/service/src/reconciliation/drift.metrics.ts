import { Inject, Injectable, type OnModuleInit } from '@nestjs/common'
import type { DriftCheckResult, Reconciler } from '#ledger'
import { registerCounter, registerGauge } from '#platform'
import { RECONCILER } from './tokens.js'

const driftChecks = registerCounter(
  'room_ledger_drift_looks_total',
  'Rooms that the drift scan checked, by result: same, different, missing (not yet marked as destroyed), skipped, refused, unanswered',
  ['result'],
)

const driftFacts = registerCounter(
  'room_ledger_drift_facts_total',
  'Room changes that the drift scan found and that no callback reported, by event type',
  ['type'],
)

export const recordDriftCheck = (result: DriftCheckResult, factTypes: readonly string[]): void => {
  driftChecks.inc({ result })
  for (const type of factTypes) {
    driftFacts.inc({ type })
  }
}

@Injectable()
export class DriftMetrics implements OnModuleInit {
  constructor(@Inject(RECONCILER) private readonly reconciler: Reconciler) {}

  onModuleInit(): void {
    // Initialize the series, because alerts cannot detect the first increase of a counter that did not exist before.
    driftChecks.inc({ result: 'different' }, 0)
    registerGauge(
      'room_ledger_drift_held',
      '1 if the drift scan is on hold until an administrator decides about missing rooms (POST /v1/drift), otherwise 0. Absent while the store is unavailable',
      async () => ((await this.reconciler.driftHold.read()).state === 'held' ? 1 : 0),
    )
    registerGauge(
      'room_ledger_drift_round_seconds',
      'Duration of the last drift scan over all active rooms. Absent until the first scan ends',
      () => {
        const durationMs = this.reconciler.lastRoundMs()
        if (durationMs === undefined) {
          throw new Error('The first drift scan has not finished yet.')
        }
        return durationMs / 1000
      },
    )
  }
}
