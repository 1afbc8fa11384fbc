/** Finds reasons to doubt a broadcast's time on air. A warning never changes a figure. */
import { isLostHeartbeat, type OnAirEvent } from './events.js'

export type OnAirWarning = 'owner-never-seated' | 'report-missing'

type PresenceEvent = Extract<OnAirEvent, { type: 'PresenceChanged' }>

/** Observes the replay of one broadcast's on-air events. */
export class DoubtTracker {
  private readonly owners: readonly string[]
  private readonly everSeated = new Set<string>()
  private readonly lastPresence = new Map<string, PresenceEvent>()
  private readonly seatedSinceLastPresence = new Set<string>()
  private isReportMissing = false

  constructor(owners: readonly string[]) {
    this.owners = owners
  }

  /** Notes that a seat's occupant changed. `account` is null if the seat became free. */
  noteSeatChange(account: string | null, { metadata }: OnAirEvent): void {
    this.isReportMissing ||= metadata.source === 'reconciliation'
    if (account !== null) {
      this.everSeated.add(account)
      this.seatedSinceLastPresence.add(account)
    }
  }

  notePresence(account: string, event: PresenceEvent): void {
    const hasTakenSeat = this.seatedSinceLastPresence.delete(account)
    // Reports about a viewer are not stored, so a gap in them is not a loss.
    const isTracked = this.everSeated.has(account) || this.owners.includes(account)
    this.isReportMissing ||= isTracked && isReportMissingBetween(this.lastPresence.get(account), event, hasTakenSeat)
    this.lastPresence.set(account, event)
  }

  listWarnings(hasSeats: boolean): readonly OnAirWarning[] {
    const unseatedOwners = this.owners.filter((owner) => !this.everSeated.has(owner))
    const streamsThroughBot = unseatedOwners.some((owner) => this.everSeated.has(`live_obs_${owner}`))
    const warnings: OnAirWarning[] = []
    if (hasSeats && (unseatedOwners.length === this.owners.length || streamsThroughBot)) {
      warnings.push('owner-never-seated')
    }
    if (this.isReportMissing) {
      warnings.push('report-missing')
    }
    return warnings
  }
}

/** Returns true if one presence report about an account cannot directly follow the other. */
const isReportMissingBetween = (previous: PresenceEvent | undefined, next: PresenceEvent, hasTakenSeat: boolean): boolean => {
  const isRecovery = next.data.cause === 'HeartbeatRecover'
  if (!previous) {
    return isRecovery
  }
  const hasSameCause = previous.data.cause === next.data.cause
  if (hasSameCause && previous.metadata.occurredAt === next.metadata.occurredAt) {
    return false
  }
  if (isRecovery) {
    return !isLostHeartbeat(previous)
  }
  if (next.data.online) {
    return previous.data.online
  }
  // Taking a seat implies being online. An account that is already offline can still be removed from the room for another reason.
  return !previous.data.online && !hasTakenSeat && (hasSameCause || isLostHeartbeat(next))
}
