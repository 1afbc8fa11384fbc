import type { TotalsGrouping } from './totals-query.js'

/** The offset of each field in a row of totals. */
export const totalsFieldOffsets = {
  ms: 0,
  broadcasts: 1,
  viewers: 2,
  giftsSent: 3,
  giftCoins: 4,
  giftSenders: 5,
  likes: 6,
  withoutStatistics: 7,
  uncertain: 8,
  withIdleTime: 9,
  withoutOnAir: 10,
  onAirMs: 11,
  /** The index of the most recently counted broadcast, plus 1. Prevents counting a broadcast twice. */
  last: 12,
  /** 1 if any broadcast has contributed to the row. */
  isUsed: 13,
} as const
export const totalsRowWidth = 14

/**
 * The running totals of a summary, with one row per group. All rows are stored in one typed array, because a summary can have hundreds of
 * thousands of groups.
 * The row number is the index of the day, or the interned string ID of the room or account. When grouping by both account and day, rows are
 * allocated on demand instead, because most accounts do not broadcast on most days.
 */
export class TotalsTable {
  /** The values of all rows. The array is replaced with a larger one when the table grows. */
  values: Float64Array
  rowCount = 0
  private readonly by: TotalsGrouping
  private readonly bucketCount: number
  private readonly ownerDayRows = new Map<number, number>()
  private readonly ownerDayKeys: number[] = []

  /** @param buffer A zero-filled array to use as the initial storage. */
  constructor(by: TotalsGrouping, bucketCount: number, buffer: Float64Array) {
    this.by = by
    this.bucketCount = bucketCount
    this.values = buffer
  }

  /** Makes sure that the table has at least this many rows. */
  reserve(rowCount: number): void {
    this.rowCount = Math.max(this.rowCount, rowCount)
    if (this.values.length < rowCount * totalsRowWidth) {
      const larger = new Float64Array(2 * rowCount * totalsRowWidth)
      larger.set(this.values)
      this.values = larger
    }
  }

  /** Returns the row number of a group. When grouping by account and day, returns undefined if the row has not been allocated yet. */
  findRow(bucket: number, room: number, account: number): number | undefined {
    switch (this.by) {
      case 'day':
        return bucket
      case 'room':
        return room
      case 'owner':
        return account
      case 'owner-day':
        return this.ownerDayRows.get(account * this.bucketCount + bucket)
    }
  }

  /** Marks a group's row as used, so that it appears in the result. Returns the row number. */
  useRow(bucket: number, room: number, account: number): number {
    const row = this.findRow(bucket, room, account) ?? this.addOwnerDayRow(account * this.bucketCount + bucket)
    this.reserve(row + 1)
    this.values[row * totalsRowWidth + totalsFieldOffsets.isUsed] = 1
    return row
  }

  get(row: number, offset: number): number {
    return this.values[row * totalsRowWidth + offset]!
  }

  set(row: number, offset: number, value: number): void {
    this.values[row * totalsRowWidth + offset] = value
  }

  add(row: number, offset: number, amount: number): void {
    this.values[row * totalsRowWidth + offset]! += amount
  }

  /** Returns the time bucket of a row that is grouped by day. */
  getBucket(row: number): number {
    return this.by === 'owner-day' ? this.ownerDayKeys[row]! % this.bucketCount : row
  }

  /** Returns the string ID of a row's account or room. */
  getStringId(row: number): number {
    return this.by === 'owner-day' ? Math.floor(this.ownerDayKeys[row]! / this.bucketCount) : row
  }

  private addOwnerDayRow(key: number): number {
    const row = this.ownerDayKeys.push(key) - 1
    this.ownerDayRows.set(key, row)
    return row
  }
}
