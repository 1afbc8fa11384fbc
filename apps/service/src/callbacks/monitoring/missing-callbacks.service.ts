import { Inject, Injectable, type OnModuleInit } from '@nestjs/common'
import type { RoomIndex } from '#index'
import type { ArrivalVerdict, CurrentOutage } from '#ledger/coverage'
import { registerGauge } from '#platform'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import { ArrivalService } from './arrival.service.js'
import { CallbackMonitor } from './callback-monitor.js'
import { lossWindowMs } from './callback-outage.js'

/** Room changes that were discovered by polling the vendor instead of being reported by a callback. */
export interface UnreportedChanges {
  readonly lastHour: number
  readonly lastFoundAt: string | null
  /** True if an unreported change was found in the last hour, or if no callback has arrived since the last such change was found. */
  readonly callbacksMissing: boolean
  /** True while the store is not open. The other fields then say nothing. */
  readonly isUnknown?: boolean
  /** True while callbacks are not arriving, for any reason. False for an isolated loss. */
  readonly isOutage: boolean
}

interface MissingCallbacksSummary {
  readonly state: ArrivalVerdict['state']
  readonly outage: CurrentOutage | null
  readonly missingCommands: readonly string[]
  readonly unreportedChanges: UnreportedChanges
}

const maxListed = 100

const oneHourAgo = (): string => new Date(Date.now() - lossWindowMs).toISOString()

/** Reports the current outage, and counts the changes that only reconciliation discovered. The counts cover all instances. */
@Injectable()
export class MissingCallbacksService implements OnModuleInit {
  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    private readonly monitor: CallbackMonitor,
    private readonly arrival: ArrivalService,
  ) {}

  onModuleInit(): void {
    registerGauge(
      'room_ledger_unreported_changes',
      'Changes that reconciliation found in the last hour and that no callback reported, across all instances',
      () => this.roomIndex.summarizeUnreported(oneHourAgo()).changes,
    )
    registerGauge(
      'room_ledger_unreported_owner_changes',
      'Owner changes that reconciliation found in the last hour and that match no callback or command',
      () => this.roomIndex.summarizeUnreported(oneHourAgo()).unexplainedOwners,
    )
  }

  async summarize(): Promise<MissingCallbacksSummary> {
    const { state, outage = null, missingCommands } = await this.arrival.readVerdict()
    const { changes: lastHour, foundAt: lastFoundAt, callbackAt } = this.roomIndex.summarizeUnreported(oneHourAgo())
    const callbackTimes = [callbackAt ?? '', this.monitor.lastReceived?.at ?? '']
    const isSilentSinceLastChange = lastFoundAt !== null && callbackTimes.every((time) => time < lastFoundAt)
    const callbacksMissing = lastHour > 0 || isSilentSinceLastChange
    const hasNoOtherProblem = state === 'connected' || state === 'unknown'
    return {
      state: callbacksMissing && hasNoOtherProblem ? 'callbacks-missing' : state,
      outage,
      missingCommands,
      unreportedChanges: { lastHour, lastFoundAt, callbacksMissing, isOutage: outage !== null },
    }
  }

  /** Returns the room changes found in the last hour for which no callback arrived, newest first. */
  list(): ReturnType<RoomIndex['listUnreported']> {
    return this.roomIndex.listUnreported(oneHourAgo(), maxListed)
  }
}
