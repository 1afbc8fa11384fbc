import type { Requester } from '#room'
import type { EventLog } from '#store'
import { readOptionalStream } from '../stored-events/stream-pages.js'
import { legalHoldsStream } from '../common/streams.js'

export const holdScopes = ['rooms', 'broadcasts'] as const
export type HoldScope = (typeof holdScopes)[number]

/** What a hold preserves. Either `roomId` or `account` is present. */
export interface LegalHoldSubject {
  readonly roomId?: string
  readonly account?: string
  /** Whether a hold on an account covers whole rooms, or only the broadcasts in which an event names the account. */
  readonly scope?: HoldScope
}

/** A legal hold keeps the records of a room or an account from being erased or expiring. */
export interface LegalHold extends LegalHoldSubject {
  readonly holdId: string
  /** Null if an account that the hold names has been erased since its release. */
  readonly reason: string | null
  readonly placedBy: Requester
  readonly placedAt: string
  /** Null while the hold is active. */
  readonly releasedAt: string | null
  readonly releasedBy?: Requester
  readonly releaseReason?: string | null
}

interface HoldEventData extends LegalHoldSubject {
  readonly holdId: string
  readonly reason: string | null
  readonly requestedBy: Requester
}

export const toHoldSubject = ({
  roomId,
  account,
  scope = 'rooms',
}: LegalHoldSubject): { roomId: string } | { account: string; scope: HoldScope } =>
  roomId === undefined ? { account: account!, scope } : { roomId }

/**
 * Reads all holds, oldest first. The result is never cached, because another instance can place a hold at any time.
 * @throws StoreUnavailableError
 */
export const readLegalHolds = async (log: EventLog): Promise<readonly LegalHold[]> => {
  const holds = new Map<string, LegalHold>()
  for await (const { type, data, metadata, foreign } of readOptionalStream(log, legalHoldsStream)) {
    if (foreign !== undefined) {
      continue
    }
    const { holdId, reason, requestedBy, ...subject } = data as unknown as HoldEventData
    const recordedAt = String(metadata['recordedAt'])
    const hold = holds.get(holdId)
    if (type === 'LegalHoldPlaced' && !hold) {
      holds.set(holdId, { holdId, ...toHoldSubject(subject), reason, placedBy: requestedBy, placedAt: recordedAt, releasedAt: null })
    } else if (type === 'LegalHoldReleased' && hold?.releasedAt === null) {
      holds.set(holdId, { ...hold, releasedAt: recordedAt, releasedBy: requestedBy, releaseReason: reason })
    }
  }
  return [...holds.values()]
}
