import { isGroupedByDay, type TotalsGrouping } from './totals-query.js'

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
  stillOpen: 13,
  withOnAirWarnings: 14,
  distinctMs: 15,
  withGaps: 16,
  withSeveralOwners: 17,
} as const
export const totalsRowWidth = 18

/**
 * The running totals of a summary, with one row per group. All rows are stored in one typed array, because a summary can have hundreds of
 * thousands of groups. A row is allocated when its group is first used.
 */
export class TotalsTable {
  /** The values of all rows. The array is replaced with a larger one when the table grows. */
  values: Float64Array
  private readonly by: TotalsGrouping
  private readonly bucketCount: number
  /** The key of each row. It combines the time bucket with the interned string ID of the account, room, ending, or category. */
  private readonly keys: number[] = []
  /** The row number plus 1 for each small key. An array is faster than a map, and only account-day keys are usually larger. */
  private readonly rowsOfSmallKeys: Uint32Array
  private readonly rowsOfLargeKeys = new Map<number, number>()

  /** @param buffer A zero-filled array to use as the initial storage. */
  constructor(by: TotalsGrouping, bucketCount: number, stringCount: number, buffer: Float64Array) {
    this.by = by
    this.bucketCount = isGroupedByDay(by) ? bucketCount : 1
    this.rowsOfSmallKeys = new Uint32Array(isGroupedByDay(by) ? bucketCount : stringCount)
    this.values = buffer
  }

  get rowCount(): number {
    return this.keys.length
  }

  /** Returns the row number of a group, or undefined if the group has not been used. */
  findRow(bucket: number, group: number, account: number): number | undefined {
    const key = this.toKey(bucket, group, account)
    if (key >= this.rowsOfSmallKeys.length) {
      return this.rowsOfLargeKeys.get(key)
    }
    return this.rowsOfSmallKeys[key] === 0 ? undefined : this.rowsOfSmallKeys[key]! - 1
  }

  /** Returns the row number of a group, which then appears in the result. */
  useRow(bucket: number, group: number, account: number): number {
    return this.findRow(bucket, group, account) ?? this.addRow(this.toKey(bucket, group, account))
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

  /** Returns the time bucket of a row, which is 0 unless the table is grouped by day. */
  getBucket(row: number): number {
    return this.keys[row]! % this.bucketCount
  }

  /** Returns the string ID of a row's account, room, ending, or category. */
  getStringId(row: number): number {
    return Math.floor(this.keys[row]! / this.bucketCount)
  }

  private toKey(bucket: number, group: number, account: number): number {
    switch (this.by) {
      case 'day':
        return bucket
      case 'room':
      case 'ending':
      case 'category':
        return group
      case 'owner':
        return account
      case 'owner-day':
        return account * this.bucketCount + bucket
    }
  }

  private addRow(key: number): number {
    const row = this.keys.push(key) - 1
    if (key < this.rowsOfSmallKeys.length) {
      this.rowsOfSmallKeys[key] = row + 1
    } else {
      this.rowsOfLargeKeys.set(key, row)
    }
    if (this.values.length < this.rowCount * totalsRowWidth) {
      const larger = new Float64Array(2 * this.rowCount * totalsRowWidth)
      larger.set(this.values)
      this.values = larger
    }
    return row
  }
}
