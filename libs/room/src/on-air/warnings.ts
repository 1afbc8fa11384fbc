/** Finds reasons to doubt a broadcast's time on air. A warning never changes a figure. */
import { copyEntries } from './copy-entries.js'
import { isLostHeartbeat, type OnAirEvent } from './events.js'

export type OnAirWarning = 'owner-never-seated' | 'report-missing'

type PresenceEvent = Extract<OnAirEvent, { type: 'PresenceChanged' }>

/** Returns true if the vendor named the account as the operator of a change to the room in `(after, by]`. Without `by`, there is no end. */
export type ActionLookup = (account: string, after: string, by: string | undefined) => boolean

const toStreamingBot = (owner: string): string => `live_obs_${owner}`

/** Observes the replay of one broadcast's on-air events. */
export class DoubtTracker {
  private readonly owners: readonly string[]
  private readonly hasChangedRoom: ActionLookup
  private readonly everSeated = new Set<string>()
  private readonly lastPresence = new Map<string, PresenceEvent>()
  private readonly seatedSinceLastPresence = new Set<string>()
  /** The time of each lost heartbeat that is the latest report about a host or co-host. */
  private readonly heartbeatLostAt = new Map<string, string>()
  private isReportMissing = false

  constructor(owners: readonly string[], hasChangedRoom: ActionLookup) {
    this.owners = owners
    this.hasChangedRoom = hasChangedRoom
  }

  /** Returns a copy for events that name only these accounts. It omits the guests who cannot affect a warning then. */
  copyFor(accounts: ReadonlySet<string>): DoubtTracker {
    const copy = new DoubtTracker(this.owners, this.hasChangedRoom)
    copy.isReportMissing = this.isReportMissing
    copyEntries(this.lastPresence, copy.lastPresence, accounts)
    copyEntries(this.heartbeatLostAt, copy.heartbeatLostAt, this.heartbeatLostAt.keys())
    for (const account of [...accounts, ...this.owners, ...this.owners.map(toStreamingBot), ...this.heartbeatLostAt.keys()]) {
      if (this.everSeated.has(account)) {
        copy.everSeated.add(account)
      }
      if (this.seatedSinceLastPresence.has(account)) {
        copy.seatedSinceLastPresence.add(account)
      }
    }
    return copy
  }

  /** Notes that a seat's occupant changed. `account` is null if the seat became free. */
  noteSeatChange(account: string | null, { metadata }: OnAirEvent): void {
    this.isReportMissing ||= metadata.source === 'reconciliation'
    if (account !== null) {
      this.isReportMissing ||= metadata.mayLackPresence === true
      this.everSeated.add(account)
      this.seatedSinceLastPresence.add(account)
    }
  }

  notePresence(account: string, event: PresenceEvent): void {
    const hasTakenSeat = this.seatedSinceLastPresence.has(account)
    // Reports about a viewer are not stored, so a gap in them is not a loss.
    const isTracked = this.everSeated.has(account) || this.owners.includes(account)
    this.isReportMissing ||= isTracked && isReportMissingBetween(this.lastPresence.get(account), event, hasTakenSeat)
    this.isReportMissing ||= !event.data.online && this.isRecoveryMissing(account, event.metadata.occurredAt, event.data.cause)

    this.seatedSinceLastPresence.delete(account)
    this.lastPresence.set(account, event)
    if (isTracked && isLostHeartbeat(event)) {
      this.heartbeatLostAt.set(account, event.metadata.occurredAt)
    } else {
      this.heartbeatLostAt.delete(account)
    }
  }

  /** @param latestEnd Undefined while the broadcast is live. */
  listWarnings(hasSeats: boolean, latestEnd: string | undefined): readonly OnAirWarning[] {
    const unseatedOwners = this.owners.filter((owner) => !this.everSeated.has(owner))
    const streamsThroughBot = unseatedOwners.some((owner) => this.everSeated.has(toStreamingBot(owner)))
    const warnings: OnAirWarning[] = []
    if (hasSeats && (unseatedOwners.length === this.owners.length || streamsThroughBot)) {
      warnings.push('owner-never-seated')
    }
    if (this.isReportMissing || [...this.heartbeatLostAt.keys()].some((account) => this.isRecoveryMissing(account, latestEnd))) {
      warnings.push('report-missing')
    }
    return warnings
  }

  /**
   * Returns true if an account that lost its heartbeat did something by `time` that needs a connection: it took a seat, changed the room,
   * or left it. A freed seat proves nothing, because the vendor or an admin can free it too.
   */
  private isRecoveryMissing(account: string, time: string | undefined, offlineCause?: string | null): boolean {
    const lostAt = this.heartbeatLostAt.get(account)
    if (lostAt === undefined || lostAt === time) {
      return false
    }
    return offlineCause === 'Leave' || this.seatedSinceLastPresence.has(account) || this.hasChangedRoom(account, lostAt, time)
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
