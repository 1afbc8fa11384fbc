/** One broadcast, as it happened at the vendor. All times in the model are Unix milliseconds. */
export interface Life {
  readonly roomId: string
  readonly startedAt: number
  /** Infinity while the room is open. */
  endedAt: number
}

/** A change at the vendor, and what the ledger owes us for it. */
export interface Callback {
  readonly life: Life
  readonly type: 'RoomCreated' | 'RoomUpdated' | 'OwnerChanged' | 'RoomDestroyed' | 'SeatsChanged' | 'CallbackKept'
  /** Unique, so it identifies the event even after an erasure. */
  readonly time: number
  /** The owner, the old and the new owner, or the seated guest. */
  readonly accounts: readonly string[]
  readonly body: { readonly CallbackCommand: string }
  /** When the vendor tried to deliver the callback. */
  readonly sentAt: number[]
  /** `unknown` allows both outcomes until the next look at the log. An `acknowledged` callback may still be in an inbox. */
  status: 'absent' | 'unknown' | 'acknowledged' | 'recorded' | 'expired'
  /** Retention was entitled to the event at some time since it was last seen. */
  mayExpire: boolean
  /** The callback was sent while the ledger had a reason to admit old data. */
  mayReturn: boolean
}

/** The content of one line of an export. */
export interface LoggedEvent {
  readonly id: string
  readonly stream: string
  readonly type: string
  readonly data: { roomId?: string; owner?: string; from?: string; to?: string; seats?: { account: string | null }[] }
  readonly metadata: { source?: string; occurredAt: string; recordedAt: string; callback?: { body: string } }
}

export const isOwed = ({ status, mayExpire }: Callback): boolean => (status === 'acknowledged' || status === 'recorded') && !mayExpire
export const isGift = ({ type }: { readonly type: string }): boolean => type === 'CallbackKept'
export const isFact = (callback: Callback): boolean => !isGift(callback) && callback.type !== 'SeatsChanged'
export const mentions = (value: unknown, account: string): boolean => JSON.stringify(value).includes(account)

export const describeCallback = ({ type, life, accounts, time }: Callback): string =>
  `${type}(${[life.roomId, ...accounts].join(', ')}) of ${new Date(time).toISOString()}`

/** Groups the events that came from callbacks by `Callback.time`. */
export const groupByCallback = (events: readonly LoggedEvent[]): Map<number, LoggedEvent[]> =>
  Map.groupBy(
    events.filter((event) => isGift(event) || (event.metadata.source === 'callback' && event.data.roomId)),
    (event) => (isGift(event) ? Number(JSON.parse(event.metadata.callback!.body).GiftWater.GiftId) : Date.parse(event.metadata.occurredAt)),
  )
