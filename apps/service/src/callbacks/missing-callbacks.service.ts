import { Inject, Injectable, type OnModuleInit } from '@nestjs/common'
import type { RoomIndex } from '#index'
import { registerGauge } from '#platform'
import { ROOM_INDEX } from '../infrastructure/tokens.js'
import { CallbackMonitor } from './callback-monitor.js'
import { ReceivedCallbackLog } from './received-callback-log.js'
import { isCallbackOutage } from './callback-outage.js'

/** Room changes that were discovered by polling the vendor instead of being reported by a callback. */
export interface UnreportedChanges {
  readonly lastHour: number
  readonly lastFoundAt: string | null
  /** True if an unreported change was found in the last hour, or if no callback has arrived since the last such change was found. */
  readonly callbacksMissing: boolean
  /** True while the store is not open. The other fields then say nothing. */
  readonly isUnknown?: boolean
  /** True if callbacks have stopped or a large share is lost. False for an isolated loss while other callbacks arrive. */
  readonly isOutage: boolean
}

const hourMs = 3_600_000
const maxListed = 100

const oneHourAgo = (): string => new Date(Date.now() - hourMs).toISOString()

/** Detects lost callbacks by counting the changes that were discovered only through reconciliation. The counts cover all instances. */
@Injectable()
export class MissingCallbacksService implements OnModuleInit {
  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    private readonly monitor: CallbackMonitor,
    private readonly arrivals: ReceivedCallbackLog,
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

  summarize(): UnreportedChanges {
    const { changes: lastHour, foundAt: lastFoundAt, callbackAt } = this.roomIndex.summarizeUnreported(oneHourAgo())
    const callbackTimes = [callbackAt ?? '', this.monitor.lastReceived?.at ?? '']
    const isSilentSinceLastChange = lastFoundAt !== null && callbackTimes.every((time) => time < lastFoundAt)
    const counts = this.arrivals.report().minutes.flatMap(({ results }) => Object.values(results))
    const received = counts.reduce((sum, count) => sum + count, 0)
    const isOutage = isCallbackOutage({ lost: lastHour, received, isSilent: isSilentSinceLastChange })
    return { lastHour, lastFoundAt, callbacksMissing: lastHour > 0 || isSilentSinceLastChange, isOutage }
  }

  /** Returns the room changes found in the last hour for which no callback arrived, newest first. */
  list(): ReturnType<RoomIndex['listUnreported']> {
    return this.roomIndex.listUnreported(oneHourAgo(), maxListed)
  }
}
